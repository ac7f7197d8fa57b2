/**
 * Planted bug: a client is answered when the index of its command is applied, whatever stands there by then.
 *
 * The Students' Guide to Raft warns of it. Another leader may have replaced the entry: the command never takes effect, and its
 * client gets the answer to somebody else's.
 */
import type { Peer } from '../../../contract/index.ts';
import type { RaftMessage, RaftState } from '../../../raft/index.ts';
import type { RaftEffect } from '../planting/planting.ts';
import { serving } from './serving.ts';

type Accepted = Extract<RaftEffect, { readonly type: 'proposalAccepted' }>;
type State = RaftState & { readonly waiting?: readonly Accepted[] };

const peer = serving({});

export const answeredByIndex: Peer<State, RaftMessage> = {
  ...peer,
  step(config, before, input) {
    const { state, effects } = peer.step(config, before, input);
    const accepted = effects.filter((effect) => effect.type === 'proposalAccepted');
    const others = effects.filter((effect) => effect.type !== 'proposalAccepted');
    const all = [...(before.waiting ?? []), ...accepted];
    const waiting = all.filter(({ index }) => index > state.commitIndex);
    const answers = all
      .filter(({ index }) => index <= state.commitIndex && index > state.log.snapshotIndex)
      .map((answer) => ({ ...answer, term: state.log.termAt(answer.index) }));
    return { state: { ...state, waiting }, effects: [...answers, ...others] };
  },
};
