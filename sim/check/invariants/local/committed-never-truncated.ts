/**
 * Committed Never Truncated (Raft §5.3, §7): a server truncates its log only where it conflicts with its leader's, and no
 * legitimate leader conflicts with an entry that the server knows to be committed. Rewriting the same entries counts too: a
 * crash in the middle of that write loses them.
 *
 * Only the server's own commit index counts. A server that has not heard of a commit may truncate such an entry for a
 * deposed leader; the majority did not need its copy.
 */
import type { PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

export const committedNeverTruncated = invariant({
  name: 'Committed Never Truncated',
  kind: 'local',
  statement: 'A server never deletes entries up to its commit index.',
  source: 'Raft §5.3',
  breaches: {
    'cut-committed': breach<{ server: PeerId; after: number; commitIndex: number }>({
      words: ({ server, after, commitIndex }) =>
        `${peerName(server)} deleted its entries after index ${after}, below its commit index ${commitIndex}.`,
      refersTo: ({ server, commitIndex }) => [
        { kind: 'reached', server, field: 'commitIndex', value: commitIndex },
      ],
      offence: ({ server, after }) => ({
        words: `${peerName(server)} deleted its entries after index ${after}`,
        index: after + 1,
      }),
    }),
    'snapshot-drops-committed': breach<{
      server: PeerId;
      index: number;
      term: number;
      commitIndex: number;
    }>({
      words: ({ server, index, term, commitIndex }) =>
        `${peerName(server)} stored a snapshot up to ${index}/${term}, which drops its entries after it, below its commit index ${commitIndex}.`,
      refersTo: ({ server, commitIndex }) => [
        { kind: 'reached', server, field: 'commitIndex', value: commitIndex },
      ],
      offence: ({ index }) => ({ index: index + 1 }),
    }),
  },
  compares: 'own',
  readsDisk: true,
  onAppend: (_world, { id, memory }, after, _entries, { commitIndex }) =>
    after >= commitIndex || after >= memory.sharedIndex
      ? null
      : { code: 'cut-committed', facts: { server: id, after, commitIndex } },
  onSnapshot: (_world, { id, memory }, { index, term }, _digest, { commitIndex }, isStored) => {
    // A service that lags may be handed a snapshot after a newer one was stored.
    if (isStored === false && index < memory.snapshotIndex) return null;
    // Entries after the snapshot stay if the log agrees with it (Raft §7, figure 13); otherwise they are dropped.
    if (Math.min(commitIndex, memory.sharedIndex) <= index || memory.termAt(index) === term)
      return null;
    return { code: 'snapshot-drops-committed', facts: { server: id, index, term, commitIndex } };
  },
});
