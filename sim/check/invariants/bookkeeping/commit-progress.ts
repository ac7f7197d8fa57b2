/**
 * Commit Progress (Raft figure 2, rules for leaders): a leader that knows an entry of its own term to be on a majority of
 * disks commits it in that step. One that waits is late at best; at worst only the next command rescues the one before.
 */
import type { PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';
import { electorateOf, isQuorum } from '../../quorum.ts';

export const commitProgress = invariant({
  name: 'Commit Progress',
  kind: 'local',
  statement: 'A leader commits what it knows to be on a majority of disks.',
  source: 'Raft figure 2',
  breaches: {
    'left-uncommitted': breach<{
      server: PeerId;
      term: number;
      index: number;
      commitIndex: number;
    }>({
      words: ({ server, term, index, commitIndex }) =>
        `${peerName(server)}, leader of term ${term}, knows entry ${index} to be on a majority of disks and has committed up to ${commitIndex} only.`,
      refersTo: ({ server, index }) => [{ kind: 'acknowledgements', to: server, index }],
      offence: ({ index }) => ({ index }),
    }),
  },
  compares: 'own',
  readsView: 'progress',
  bookkeeping: true,
  readsDisk: true,
  onStep: (_world, { id: server, memory, configuration }, before, after) => {
    const { progress, term, commitIndex } = after;
    if (progress === null || before.progress === null || progress === before.progress) return null;
    // Who counts has changed. What that makes of older entries, the leader may leave until it commits the change.
    if (memory.changedAt(memory.lastIndex) > commitIndex) return null;
    // Entries that it has yet to write may hold such a change.
    if (after.log.lastIndex > memory.sharedIndex) return null;
    const voters = electorateOf(configuration);
    // Most of the time less than half are ahead, and there is nothing to look for.
    let ahead = 0;
    for (let i = 0; i < voters.length; i++) {
      const known = progress[voters[i]!];
      if (known != null && known.matchIndex > commitIndex) ahead++;
    }
    if (2 * ahead <= configuration.voters.length) return null;
    const matchOf = (id: PeerId): number => progress[id]?.matchIndex ?? 0;
    for (const id of voters) {
      const index = matchOf(id);
      if (index <= commitIndex || memory.termAt(index) !== term) continue;
      if (isQuorum(configuration, (voter) => matchOf(voter) >= index)) {
        return { code: 'left-uncommitted', facts: { server, term, index, commitIndex } };
      }
    }
    return null;
  },
});
