/**
 * Commit Durability (Raft §5.3, §5.4.2): an entry is committed once a majority of *disks* hold it. The leader's own disk
 * counts only if the entry is on it. The check runs once per advance, for its last new index; Log Matching covers the rest.
 *
 * In a correct cluster, no server of that majority can have lost the entry before the commit, even if the leader learns of
 * its majority late: a leader of a higher term needed a vote from that majority, so it holds the entry too.
 */
import type { PeerId } from '../../../../contract/peer.ts';
import { sameEntry } from '../../../node/commands.ts';
import { entryFact, entryName, heldEntry, peerName, type EntryFact } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';
import { electorateOf, isQuorum } from '../../quorum.ts';

export const commitDurability = invariant({
  name: 'Commit Durability',
  kind: 'local',
  statement: 'When an entry is first committed, a majority of the voters hold it durably.',
  source: 'Raft §5.3',
  breaches: {
    'held-by-minority': breach<{
      server: PeerId;
      entry: EntryFact;
      term: number;
      holders: number;
      servers: number;
    }>({
      words: ({ server, entry, term, holders, servers }) =>
        `${peerName(server)} committed ${entryName(entry)} in term ${term} while ${holders} of ${servers} disks held it.`,
      refersTo: ({ server, entry }) => [
        { kind: 'acknowledgements', to: server, index: entry.index },
        { kind: 'last-write', server, of: entry.index },
      ],
      offence: ({ entry }) => ({ index: entry.index }),
    }),
  },
  readsDisk: true,
  onFirstCommit: (world, node, index) => {
    const entry = heldEntry(node, index) ?? null;
    if (entry === null) return null;
    const holds = (id: PeerId): boolean => {
      const { log } = world.nodes[id]!.durable;
      if (index <= log.snapshotIndex) return true;
      const stored = log.entryAt(index);
      return stored !== undefined && sameEntry(stored, entry);
    };
    const { configuration } = node;
    if (isQuorum(configuration, holds)) return null;
    const voters = electorateOf(configuration);
    return {
      code: 'held-by-minority',
      facts: {
        server: node.id,
        entry: entryFact(index, entry),
        term: node.view.term,
        holders: voters.filter(holds).length,
        servers: voters.length,
      },
    };
  },
});
