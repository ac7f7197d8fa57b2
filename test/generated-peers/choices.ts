/** Generates correct pure peers by combining the legal variants and designs of two Rafts. */
import * as fc from 'fast-check';
import { DESIGN_CHOICES, STORAGES, type Peer } from '../../contract/peer.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';
import { editedTemplate } from '../edited-peers.ts';
import { second } from '../recovery/peers.ts';
import { DESIGNS, TEMPLATE_DESIGNS } from './designs.ts';

/**
 * A peer has at most one edit of each row, because those decide the same matter. The rows are applied
 * in order, so a later edit wraps an earlier one.
 */
export const ROWS = {
  second: [
    ['wide-timeouts', 'fixed-timeouts', 'election-backoff', 'ticks', 'slow-ticks'],
    ['timers-5x', 'timers-50x', 'elections-10x', 'timers-halved', 'fast-heartbeats'],
    ['always-noop', 'noop-on-demand'],
    ['silent-vote-refusals'],
    ['rare-quorum-checks'],
    ['campaigns-until-committed', 'learner-campaigns'],
    ['one-entry-per-message', 'unlimited-batches'],
    ['only-at-heartbeats'],
    ['step-back-by-one', 'step-back-to-start', 'hint-without-term'],
    ['pipelining'],
    ['broadcast-each-commit'],
    ['commit-at-heartbeats'],
    ['apply-one-by-one'],
    ['one-write-per-entry'],
    ['save-at-each-append'],
    ['snapshot-in-chunks', 'one-chunk-per-heartbeat'],
    ['no-timer-during-restore'],
    ['reads-at-heartbeats'],
    ['refuses-early-reads'],
    ['no-leader-hints'],
    ['limits-open-calls'],
    ['maps-and-sets'],
    ['refuses-overwritten-writes'],
    ['no-claims', 'no-kinds', 'no-progress', 'no-acknowledgements', 'no-declarations'],
    ['never-compacts', 'compacts-rarely', 'requested-snapshots'],
    ['trailing-entries'],
    ['sticky-leader', 'pre-candidates'],
    ['vote-for-winner'],
    ['forwarded-proposals'],
    ['catches-up-first'],
    ['never-removes-itself', 'stops-when-removed'],
    ['unique-ids', 'fixed-membership'],
    ['entries-before-term'],
    ['stored-commit'],
    ['leader-resumes'],
    ['sole-voter-starts'],
    ['send-while-writing', 'blocking-writes', 'unstable-log', 'stores-first'],
    ['blobs', 'hidden'],
  ],
  template: [
    ['witness-without-timer', 'priority-zero-rearms', 'priority-zero-lapses'],
    ['quiescence', 'hibernation-with-slow-check', 'failure-detector'],
    ['priority-decays'],
    ['commit-by-vote', 'commit-by-any-message'],
    ['leader-in-vote-reply'],
    ['inbox-of-three', 'inbox-while-writing'],
    ['batched-proposals'],
    ['group-commit'],
    ['campaign-at-restart'],
  ],
};

/** The first edit of each list is never combined with any of the others. */
const EXCLUSIONS: readonly (readonly [string, ...string[]])[] = [
  // This is unsafe: a leader could lose an entry that it has sent, and create another in its place.
  // With the second, a crash keeps the successor's truncation of its log, but not the newer term.
  ['leader-resumes', 'send-while-writing', 'entries-before-term'],
  // This is correct, but it counts thousands of ticks to a heartbeat, which outlasts the recovery's horizon.
  // Until such a count ends, nothing tells it from a peer that ignores its ticks.
  ['timers-50x', 'slow-ticks'],
  // These overlap: one blob holds both the term and the entries, so their writes have no order.
  ['entries-before-term', 'blobs', 'hidden'],
  // These overlap: ticks replace all timers with two counters, which the first edit does not know.
  ['refuses-overwritten-writes', 'ticks', 'slow-ticks'],
  ['no-timer-during-restore', 'ticks', 'slow-ticks'],
  // These overlap: both use the timer `flush`.
  ['batched-proposals', 'inbox-of-three'],
  // These overlap: they replace the same line.
  ['maps-and-sets', 'no-progress', 'no-declarations'],
  ['fixed-membership', 'no-declarations'],
  ['failure-detector', 'priority-decays'],
];

export interface Choices {
  readonly raft: keyof typeof ROWS;
  readonly edits: readonly string[];
}

function isAllowed(edits: readonly string[]): boolean {
  const has = (name: string): boolean => edits.includes(name);
  // A member that lags still heeds a removed server, unless it has the guard of dissertation §4.2.3. If it
  // needs several election timeouts to catch up, that server deposes every leader, and the cluster is stuck.
  const lags = ['only-at-heartbeats', 'one-chunk-per-heartbeat'].some(has);
  if (lags && !['sticky-leader', 'pre-candidates', 'fixed-membership'].some(has)) return false;
  return !EXCLUSIONS.some(([first, ...others]) => has(first) && others.some(has));
}

/** The percentage of draws that take an edit of `row`. Edits that disable checks are the rarest. */
function shareOf(row: readonly string[]): number {
  if (row.includes('blobs') || row.includes('no-claims')) return 20;
  if (row.includes('blocking-writes')) return 80;
  return row.every((name) => name in VARIANTS) ? 30 : 50;
}

function anyOf(raft: Choices['raft']): fc.Arbitrary<Choices> {
  const rows = ROWS[raft].map((row) =>
    fc.oneof(
      { withCrossShrink: true },
      { arbitrary: fc.constant([]), weight: 100 - shareOf(row) },
      { arbitrary: fc.constantFrom(...row), weight: shareOf(row) },
    ),
  );
  return fc
    .tuple(...rows)
    .map((drawn) => ({ raft, edits: drawn.flat() }))
    .filter(({ edits }) => isAllowed(edits));
}

/** It shrinks towards a Raft without edits. */
export const anyPeer = fc.noBias(
  fc.oneof({ arbitrary: anyOf('second'), weight: 5 }, { arbitrary: anyOf('template'), weight: 1 }),
);

/** Builds a peer. Its edits must be in the order of {@link ROWS}. */
export function peerOf({ raft, edits }: Choices): Peer {
  if (raft === 'template')
    return editedTemplate(...edits.flatMap((name) => TEMPLATE_DESIGNS[name]!));
  return {
    ...second(...edits.map((name) => DESIGNS[name] ?? VARIANTS[name]!)),
    design: DESIGN_CHOICES.filter((name) => edits.includes(name)),
    storage: STORAGES.find((name) => edits.includes(name)) ?? 'log',
  };
}
