/**
 * Planted bug: a leader recognises a repeated request when it arrives, and nobody checks when it is applied.
 *
 * A common mistake in MIT's 6.824 lab; compare atomix/copycat#80. Both copies may be in the log before either is applied.
 */
import type { RaftPeer, RaftState } from '../../../raft/index.ts';
import type { WithSessions } from '../../../sim/clients/sessions.ts';
import { ownerOf, sequenceOf } from '../../../sim/node/clients.ts';
import { serving } from './serving.ts';

const peer = serving({ answered: () => null });

function isInSnapshot({ snapshot }: RaftState, command: number): boolean {
  const captured = snapshot?.data as { readonly state: WithSessions } | undefined;
  const answers = captured?.state.sessions[ownerOf(command) + 1] ?? [];
  return answers.some(({ sequence }) => sequence >= sequenceOf(command));
}

export const filteredOnArrival: RaftPeer = {
  ...peer,
  step(config, state, input) {
    if (input.type !== 'propose' || state.role !== 'leader') return peer.step(config, state, input);
    const { id, command } = input;
    for (let index = state.lastApplied; index > state.log.snapshotIndex; index--) {
      const entry = state.log.entryAt(index)!;
      if (entry.command !== command) continue;
      return { state, effects: [{ type: 'proposalAccepted', id, index, term: entry.term }] };
    }
    if (!isInSnapshot(state, command as number)) return peer.step(config, state, input);
    return { state, effects: [{ type: 'requestDropped', id, leader: config.id }] };
  },
};
