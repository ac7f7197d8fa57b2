/**
 * Next Beyond Match (Raft figure 2, nextIndex and matchIndex). Resending entries that a follower already holds is harmless,
 * and figure 2 does not forbid it: a peer may leave nextIndex unchanged until it sends. For a peer that means to keep
 * nextIndex above matchIndex, a breach reveals confused bookkeeping. The leader's own slot is skipped, because it sends
 * itself nothing.
 */
import type { PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

export const nextBeyondMatch = invariant({
  name: 'Next Beyond Match',
  kind: 'local',
  statement: 'The next index that a leader will send to a follower lies beyond its match index.',
  source: 'Raft figure 2',
  breaches: {
    'next-not-beyond-match': breach<{
      server: PeerId;
      term: number;
      follower: PeerId;
      nextIndex: number;
      matchIndex: number;
    }>({
      words: ({ server, term, follower, nextIndex, matchIndex }) =>
        `${peerName(server)}, leader of term ${term}, would send index ${nextIndex} next to ${peerName(follower)}, which matches up to ${matchIndex}.`,
      refersTo: ({ server, follower, matchIndex }) => [
        { kind: 'matched', server, follower, index: matchIndex },
      ],
      offence: ({ matchIndex }) => ({ index: matchIndex }),
    }),
  },
  compares: 'own',
  readsView: 'progress',
  bookkeeping: true,
  onStep: (world, node, before, after) => {
    const { progress, term } = after;
    if (progress === null || progress === before.progress) return null;
    for (let id = 1; id <= world.size; id++) {
      const slot = progress[id];
      if (slot === null || slot === undefined || id === node.id) continue;
      const { nextIndex, matchIndex } = slot;
      if (nextIndex <= matchIndex) {
        const facts = { server: node.id, term, follower: id, nextIndex, matchIndex };
        return { code: 'next-not-beyond-match', facts };
      }
    }
    return null;
  },
});
