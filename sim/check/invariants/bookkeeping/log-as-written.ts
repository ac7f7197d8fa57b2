/**
 * Log As Written (Raft figure 2, persistent state): what a server takes for its log is what it has written. One that answers or
 * commits by another log does so from memory that a crash will prove wrong.
 *
 * A peer may keep entries to itself until a later step writes them, so this is for those that never do.
 */
import type { LogView, PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

/** Where a log begins and ends. */
type Extent = Pick<LogView, 'snapshotIndex' | 'snapshotTerm' | 'lastIndex' | 'lastTerm'>;

export const logAsWritten = invariant({
  name: 'Log As Written',
  kind: 'local',
  statement: 'A server’s log is the one that it has written.',
  source: 'Raft figure 2',
  breaches: {
    'other-log': breach<{ server: PeerId; shown: Extent; written: Extent }>({
      words: ({ server, shown, written }) =>
        `${peerName(server)} takes its log to be ${extent(shown)}, and has written ${extent(written)}.`,
      refersTo: ({ server }) => [{ kind: 'last-write', server, of: 'log' }],
      offence: ({ shown }) => ({ index: shown.lastIndex }),
    }),
  },
  compares: 'own',
  bookkeeping: true,
  readsDisk: true,
  onStep: (_world, { id: server, memory }, before, { log }) => {
    if (log === before.log || !memory.isWritten) return null;
    if (
      log.lastIndex === memory.lastIndex &&
      log.lastTerm === memory.lastTerm &&
      log.snapshotIndex === memory.snapshotIndex &&
      log.snapshotTerm === memory.snapshotTerm
    ) {
      return null;
    }
    return {
      code: 'other-log',
      facts: { server, shown: extentOf(log), written: extentOf(memory) },
    };
  },
});

function extentOf({ snapshotIndex, snapshotTerm, lastIndex, lastTerm }: Extent): Extent {
  return { snapshotIndex, snapshotTerm, lastIndex, lastTerm };
}

function extent({ snapshotIndex, snapshotTerm, lastIndex, lastTerm }: Extent): string {
  const entries = `entries up to ${lastIndex}/${lastTerm}`;
  return snapshotIndex === 0
    ? entries
    : `a snapshot up to ${snapshotIndex}/${snapshotTerm} and ${entries}`;
}
