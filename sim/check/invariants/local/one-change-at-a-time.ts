/**
 * One Change at a Time (Ongaro's dissertation, §4.1 and §4.3): a leader replaces a configuration once it is committed. It
 * changes a single voter, so that old and new majorities overlap, or goes through a joint configuration.
 *
 * A single voter may be changed only after an entry of the leader's own term is committed. Else two leaders can each change
 * one, and neither knows of the other (D. Ongaro, raft-dev, 10 July 2015).
 */
import type { Configuration, PeerId } from '../../../../contract/peer.ts';
import { describeConfiguration } from '../../../node/clients.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

type Change = { readonly server: PeerId; readonly term: number; readonly index: number };

export const oneChangeAtATime = invariant({
  name: 'One Change at a Time',
  kind: 'local',
  statement:
    'A leader changes one voter, or goes through a joint configuration, when the change before is committed.',
  source: 'dissertation §4.1',
  breaches: {
    'change-pending': breach<Change & { pending: number; commitIndex: number }>({
      words: ({ pending, commitIndex, ...change }) =>
        `${changes(change)} while the one at ${pending} was not committed (commit index ${commitIndex}).`,
      refersTo: ({ server, pending }) => [{ kind: 'last-write', server, of: pending }],
      offence: ({ index }) => ({ index }),
    }),
    'nothing-committed': breach<Change & { committedTerm: number }>({
      words: ({ committedTerm, ...change }) =>
        `${changes(change)} before it had committed an entry of its own term; its newest committed one is of term ${committedTerm}.`,
      refersTo: ({ server, term }) => [{ kind: 'elected', server, term }],
      offence: ({ index }) => ({ index }),
    }),
    'several-voters': breach<Change & { before: Configuration; after: Configuration }>({
      words: ({ before, after, ...change }) =>
        `${changes(change)} from ${describeConfiguration(before)} to ${describeConfiguration(after)}, which is more than one voter.`,
      refersTo: ({ server, term }) => [
        { kind: 'last-write', server, of: 'configuration' },
        { kind: 'elected', server, term },
      ],
      offence: ({ index }) => ({ index }),
    }),
  },
  compares: 'own',
  judges: 'reconfigure',
  readsDisk: true,
  onAppend: (_world, node, behind, entries) => {
    const { id: server, view, memory } = node;
    const { term, role, commitIndex } = view;
    if (role !== 'leader') return null;
    let before = node.configurationAt(behind);
    let pending = memory.changedAt(behind);
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i]!;
      if (entry.kind !== 'config' || entry.term !== term) continue;
      const index = behind + 1 + i;
      const change = { server, term, index };
      const after = entry.configuration;
      if (pending > commitIndex) {
        return { code: 'change-pending', facts: { ...change, pending, commitIndex } };
      }
      const isSimple = before.outgoing.length === 0 && after.outgoing.length === 0;
      const changed = isSimple ? difference(before.voters, after.voters) : 0;
      const committedTerm = memory.termAt(commitIndex);
      if (changed > 1) return { code: 'several-voters', facts: { ...change, before, after } };
      if (changed === 1 && committedTerm >= 0 && committedTerm !== term) {
        return { code: 'nothing-committed', facts: { ...change, committedTerm } };
      }
      before = after;
      pending = index;
    }
    return null;
  },
});

function changes({ server, term, index }: Change): string {
  return `${peerName(server)}, leader of term ${term}, changed the configuration at ${index}`;
}

/** How many servers are in one of the lists only. */
function difference(a: readonly PeerId[], b: readonly PeerId[]): number {
  return a.filter((id) => !b.includes(id)).length + b.filter((id) => !a.includes(id)).length;
}
