/** Invariants about membership changes (Ongaro's dissertation, chapter 4). */
import type { Configuration, PeerId, PeerView } from '../../../contract/peer.ts';
import { describeConfiguration } from '../../node/clients.ts';
import type { NodeFacts } from '../../node/node.ts';
import { peerName } from '../explain.ts';
import { breach } from '../finding.ts';
import { invariant } from '../invariant.ts';
import { electorateOf, isSameConfiguration } from '../quorum.ts';

/**
 * A server that uses any other configuration counts the wrong votes. If the log holds none, the
 * snapshot's applies, and otherwise the cluster's initial one.
 */
export const configurationTruth = invariant({
  name: 'Configuration Truth',
  kind: 'local',
  statement: 'A server uses the newest configuration in its log, whether or not it is committed.',
  source: 'dissertation §4.1',
  breaches: {
    'other-configuration': breach<{ server: PeerId; used: Configuration; newest: Configuration }>({
      words: ({ server, used, newest }) =>
        `${peerName(server)} uses the configuration ${describeConfiguration(used)}, but the newest in its log is ${describeConfiguration(newest)}.`,
      refersTo: ({ server }) => [{ kind: 'last-write', server, of: 'configuration' }],
    }),
  },
  compares: 'own',
  readsView: 'configuration',
  judges: 'reconfigure',
  readsDisk: true,
  onStep: (_world, node, _before, after) => checkConfiguration(node, after),
  onRestart: (_world, node, view) => checkConfiguration(node, view),
});

function checkConfiguration(
  { id: server, configuration: newest }: NodeFacts,
  { configuration }: PeerView,
) {
  if (configuration === undefined || configuration === newest) return null;
  if (isSameConfiguration(configuration, newest)) return null;
  return { code: 'other-configuration', facts: { server, used: configuration, newest } } as const;
}

/**
 * A server that restores a snapshot takes its configuration from it. A wrong one may go unnoticed
 * for long, because later entries usually replace it.
 */
export const snapshotConfiguration = invariant({
  name: 'Snapshot Configuration',
  kind: 'local',
  statement: 'A snapshot holds the configuration that the committed log has at its index.',
  source: 'dissertation §5.1',
  breaches: {
    'other-configuration': breach<{
      server: PeerId;
      index: number;
      held: Configuration;
      committed: Configuration;
    }>({
      words: ({ server, index, held, committed }) =>
        `${peerName(server)} stored a snapshot up to ${index} with the configuration ${describeConfiguration(held)}, but the committed log has ${describeConfiguration(committed)} there.`,
      refersTo: ({ index }) => [{ kind: 'first-commit', index }],
      offence: ({ index }) => ({ index }),
    }),
  },
  judges: 'reconfigure',
  readsDisk: true,
  onSnapshot: ({ ledger }, node, { index, configuration: held }) => {
    // Snapshot Truth reports an uncommitted index, and Configuration Truth a forgotten change.
    if (held === undefined || index > ledger.committedIndex) return null;
    const change = ledger.configurations.findLast((each) => each.index <= index);
    const committed = change?.configuration ?? node.configurationAt(0);
    if (isSameConfiguration(held, committed)) return null;
    return { code: 'other-configuration', facts: { server: node.id, index, held, committed } };
  },
});

type Change = { readonly server: PeerId; readonly term: number; readonly index: number };

/**
 * Changing a single voter, or using a joint configuration, ensures that old and new majorities
 * overlap (dissertation §4.1, §4.3).
 *
 * A leader may change a single voter only after committing an entry of its own term. Otherwise two
 * leaders can each make a change without knowing of the other's (D. Ongaro, raft-dev, 10 July
 * 2015).
 */
export const oneChangeAtATime = invariant({
  name: 'One Change at a Time',
  kind: 'local',
  statement:
    'A leader changes the configuration only after the previous change is committed, and either uses a joint configuration or changes one voter after committing an entry of its own term.',
  source: 'dissertation §4.1',
  breaches: {
    'change-pending': breach<Change & { pending: number; commitIndex: number }>({
      words: ({ pending, commitIndex, ...change }) =>
        `${describeChange(change)} while the one at ${pending} was not committed (commit index ${commitIndex}).`,
      refersTo: ({ server, pending }) => [{ kind: 'last-write', server, of: pending }],
      offence: ({ index }) => ({ index }),
    }),
    'nothing-committed': breach<Change & { committedTerm: number }>({
      words: ({ committedTerm, ...change }) =>
        `${describeChange(change)} before it had committed an entry of its own term; its newest committed one is of term ${committedTerm}.`,
      refersTo: ({ server, term }) => [{ kind: 'elected', server, term }],
      offence: ({ index }) => ({ index }),
    }),
    'several-voters': breach<Change & { before: Configuration; after: Configuration }>({
      words: ({ before, after, ...change }) =>
        `${describeChange(change)} from ${describeConfiguration(before)} to ${describeConfiguration(after)}, which is more than one voter.`,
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
  onAppend: (_world, node, prevIndex, entries) => {
    const { id: server, view, memory } = node;
    const { term, role, commitIndex } = view;
    if (role !== 'leader') return null;
    let before = node.configurationAt(prevIndex);
    let pending = memory.changedAt(prevIndex);
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i]!;
      if (entry.kind !== 'config' || entry.term !== term) continue;
      const index = prevIndex + 1 + i;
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

function describeChange({ server, term, index }: Change): string {
  return `${peerName(server)}, leader of term ${term}, changed the configuration at ${index}`;
}

/** Counts the servers that are in exactly one of the lists. */
function difference(a: readonly PeerId[], b: readonly PeerId[]): number {
  return a.filter((id) => !b.includes(id)).length + b.filter((id) => !a.includes(id)).length;
}

/**
 * Learners and removed servers must not win elections (dissertation §4.2.1, §4.2.2). Any
 * configuration from the last applied one onwards may still count, so a vote in one of them
 * suffices.
 */
export const onlyVotersLead = invariant({
  name: 'Only Voters Lead',
  kind: 'local',
  statement:
    'A server is elected only if it is a voter in its last applied configuration or a later one.',
  source: 'dissertation §4.2.1',
  breaches: {
    'elected-without-vote': breach<{ server: PeerId; term: number; configuration: Configuration }>({
      words: ({ server, term, configuration }) =>
        `${peerName(server)} was elected in term ${term}, although it has no vote in its configuration ${describeConfiguration(configuration)}.`,
      refersTo: ({ server, term }) => [{ kind: 'first-of-term', server, term }],
    }),
  },
  compares: 'own',
  judges: 'reconfigure',
  readsDisk: true,
  onElected: (_world, node) => {
    const { id: server, view, memory, configuration } = node;
    const oldest = Math.max(Math.min(view.lastApplied, memory.lastIndex), memory.snapshotIndex);
    for (let index = memory.lastIndex; index >= oldest; index--) {
      if (electorateOf(node.configurationAt(index)).includes(server)) return null;
    }
    return { code: 'elected-without-vote', facts: { server, term: view.term, configuration } };
  },
});
