/** The evidence in the totals of fuzzed runs, for the command line and the library alike. */
import type { CheckResult } from '../../../sim/check/invariants/catalogue.ts';
import { livenessAfterHeal } from '../../../sim/check/liveness/liveness.ts';
import type { Evidence } from '../../verdict.ts';
import type { Totals } from './totals.ts';

/** A single run may make no progress because of its faults, but not this many. */
const RUNS_WITH_PROGRESS = 20;

/** `known` of the violations in `totals` are known failures. */
export function fuzzEvidence(totals: Totals, checks: readonly CheckResult[], known = 0): Evidence {
  const { runs, violations, limits, judged, legitimatelyStuck, committed, tally } = totals;
  const elected = tally.situations['leader-elected'] > 0;
  const isRecoveryDue = judged > legitimatelyStuck;
  // Disabling the liveness check is how a Raft without replication says that it cannot commit yet.
  const isCommitDue =
    checksRecovery(checks) && (isRecoveryDue || (tally.cells['leader propose'] ?? 0) > 0);
  const hasCommitted = committed > 0 || (elected && !isCommitDue);
  const isProgressDue = isRecoveryDue || runs >= RUNS_WITH_PROGRESS;
  return {
    runs,
    failed: violations - known,
    known,
    limited: limits,
    checks,
    progress: isProgressDue ? { elected, committed: hasCommitted } : undefined,
  };
}

/** Whether the cluster must recover after its faults. */
export function checksRecovery(checks: readonly CheckResult[]): boolean {
  return checks.some(
    ({ name, status }) => name === livenessAfterHeal.name && status !== 'disabled',
  );
}
