/**
 * Fresh Reads (dissertation §6.4): reads are linearizable, as are commands. A server answers a command when it applies the
 * entry that it accepted, and from then on every read must show its effect, at whichever server. So must every read that
 * begins after another one has shown it. No-ops and configurations change nothing that a client can read, so a read may miss them.
 *
 * Not checked: what the state machine makes of its entries. Replica Agreement does that.
 */
import type { PeerId, RequestId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

export const freshReads = invariant({
  name: 'Fresh Reads',
  kind: 'end-to-end',
  statement: 'A read shows everything that clients had been shown before it began.',
  source: 'dissertation §6.4',
  breaches: {
    stale: breach<{ server: PeerId; request: RequestId; index: number; shown: number }>({
      words: ({ server, request, index, shown }) =>
        `${peerName(server)} answered read ${request} with the state at index ${index}, but clients had seen the effect of index ${shown} before it began.`,
      refersTo: ({ shown }) => [
        { kind: 'first-shown', index: shown },
        { kind: 'first-apply', index: shown },
      ],
      offence: ({ server, index, request, shown }) => ({
        words: `${peerName(server)} answered the later read ${request} with the state at index ${index}`,
        index: shown,
      }),
    }),
  },
  compares: 'references',
  judges: 'read',
  trustsClocks: true,
  onRead: ({ ledger }, { id: server }, { id: request, shown }, index) => {
    for (let missed = shown; missed > index; missed--) {
      const kind = ledger.committedAt(missed)?.kind ?? 'command';
      if (kind === 'command') return { code: 'stale', facts: { server, request, index, shown } };
    }
    return null;
  },
});
