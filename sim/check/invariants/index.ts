/** All invariants, the protocol's promises first: if one event breaks several, the gravest is reported. */
import { trust } from '../accountable.ts';
import { acknowledgedKept } from './local/acknowledged-kept.ts';
import { applyOrder, commitBeforeApply } from './end-to-end/apply-order.ts';
import { commitDurability } from './local/commit-durability.ts';
import { commitProgress } from './bookkeeping/commit-progress.ts';
import { logAsWritten } from './bookkeeping/log-as-written.ts';
import { commitWithinLog } from './local/commit-within-log.ts';
import { committedNeverTruncated } from './local/committed-never-truncated.ts';
import { configurationTruth } from './local/configuration-truth.ts';
import { effectOrdering } from './local/effect-ordering.ts';
import { electionSafety } from './end-to-end/election-safety.ts';
import { checkInvariant, type Invariant } from '../invariant.ts';
import { freshReads } from './end-to-end/fresh-reads.ts';
import { leaderAppendOnly } from './end-to-end/leader-append-only.ts';
import { leaderCompleteness } from './end-to-end/leader-completeness.ts';
import { linearizability } from './end-to-end/linearizability.ts';
import { logMatching } from './end-to-end/log-matching.ts';
import { matchTruth } from './local/match-truth.ts';
import { monotoneApplied, monotoneCommit, monotoneMatch, monotoneTerm } from './local/monotone.ts';
import { nextBeyondMatch } from './bookkeeping/next-beyond-match.ts';
import { oneChangeAtATime } from './local/one-change-at-a-time.ts';
import { onlyVotersLead } from './local/only-voters-lead.ts';
import { replicaAgreement } from './end-to-end/replica-agreement.ts';
import { restartTruth } from './local/restart-truth.ts';
import { snapshotTruth } from './local/snapshot-truth.ts';
import { stateMachineSafety } from './end-to-end/state-machine-safety.ts';
import { voteOnce } from './local/vote-once.ts';
import { Registry } from '../../../lib/registry.ts';

/** The protocol's promises to its users. */
export let endToEndInvariants: readonly Invariant[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  replicaAgreement,
  applyOrder,
  freshReads,
  linearizability,
];

/** Stricter rules about single servers, which break long before the damage shows. */
export let localInvariants: readonly Invariant[] = [
  voteOnce,
  commitDurability,
  matchTruth,
  monotoneTerm,
  monotoneCommit,
  monotoneApplied,
  monotoneMatch,
  nextBeyondMatch,
  commitProgress,
  logAsWritten,
  commitWithinLog,
  commitBeforeApply,
  committedNeverTruncated,
  acknowledgedKept,
  effectOrdering,
  restartTruth,
  snapshotTruth,
  configurationTruth,
  oneChangeAtATime,
  onlyVotersLead,
];

export let allInvariants: readonly Invariant[] = [...endToEndInvariants, ...localInvariants];
trust(allInvariants);

const registry = new Registry<Invariant>('invariant');
for (const each of allInvariants) registry.add(each.name, each);

/**
 * Checks `invariant` in every run from now on; runs with `checks: 'end-to-end'` include it only if it is of that kind. For a
 * single run, pass a list of invariants to `runSchedule` instead. Throws RaftSimError E_USAGE if the name is taken.
 *
 * @example
 * registerInvariant(invariant({ name: 'No Term Above 9', kind: 'end-to-end', ..., onStep: ... }));
 */
export function registerInvariant(invariant: Invariant): void {
  checkInvariant(invariant, 'registerInvariant');
  registry.add(invariant.name, invariant);
  publish();
}

/** Replaces the invariants of the previous project. See scenarios/project.ts. */
export function useProjectInvariants(invariants: readonly Invariant[]): void {
  for (const each of invariants) checkInvariant(each, 'invariants');
  registry.useProject(invariants);
  publish();
}

/** Makes new lists, because checkers cache their hooks by list. */
function publish(): void {
  endToEndInvariants = registry.all.filter(({ kind }) => kind === 'end-to-end');
  localInvariants = registry.all.filter(({ kind }) => kind !== 'end-to-end');
  allInvariants = [...endToEndInvariants, ...localInvariants];
}
