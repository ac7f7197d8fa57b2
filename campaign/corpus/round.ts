/**
 * The first round of a campaign, which replays the corpus. It is counted separately, because the
 * totals and the hash of the seeds must not depend on the corpus.
 */
import { RaftSimError } from '../../lib/errors.ts';
import { recordRun } from '../../project/files/recorded-run.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { FailureLog } from '../engine/failure-log.ts';
import { reportFailure, type FailureReport } from '../failures/failure.ts';
import { runRegression, type Regression } from './regressions.ts';

export interface RegressionRequest {
  readonly scenario: Scenario;
  readonly regressions: readonly Regression[];
  /** The number of distinct failures to investigate. Further ones are only counted. */
  readonly maxFailures: number;
  readonly failuresDirectory: string;
}

export interface RegressionHost {
  /** Stops the round early. */
  readonly interrupt: AbortSignal;
  onFailure(report: FailureReport): void;
}

export interface RegressionTotals {
  /** Schedules replayed. */
  readonly replayed: number;
  /** Their decisions, and how many of those no longer apply. */
  readonly decisions: number;
  readonly inapplicable: number;
  /** Schedules with a violation, unless the peer has a planted bug. */
  readonly violations: number;
  readonly limits: number;
  /** Names of schedules that should show a planted bug and do not. */
  readonly blind: readonly string[];
}

export interface RegressionOutcome {
  readonly totals: RegressionTotals;
  readonly failures: readonly FailureReport[];
  /** The error that ended the round early, if any. */
  readonly error: RaftSimError | null;
}

export const NO_REGRESSIONS: RegressionTotals = {
  replayed: 0,
  decisions: 0,
  inapplicable: 0,
  violations: 0,
  limits: 0,
  blind: [],
};

/**
 * Replays the regressions in this thread, as they are few and short. A planted bug must show again.
 * That does not count as a failure, because the seeds have to find the bug by themselves.
 */
export async function replayRegressions(
  { scenario, regressions, maxFailures, failuresDirectory }: RegressionRequest,
  host: RegressionHost,
): Promise<RegressionOutcome> {
  const log = new FailureLog<FailureReport>(maxFailures, (report) => host.onFailure(report));
  let totals = NO_REGRESSIONS;
  for (const regression of regressions) {
    // Yield, so that signal handlers can run.
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
    if (host.interrupt.aborted || log.error !== null) break;
    try {
      const { result } = runRegression(regression, scenario.peer);
      totals = addRegression(totals, scenario, regression, result);
      const { violation } = result;
      if (violation === null || scenario.planted) continue;
      await log.add(signatureOf(violation), () =>
        investigateRegression(scenario, regression, result, failuresDirectory),
      );
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      log.error = error;
    }
  }
  return { totals, failures: log.reports, error: log.error };
}

function addRegression(
  totals: RegressionTotals,
  { planted }: Scenario,
  regression: Regression,
  result: RunResult,
): RegressionTotals {
  const { replayed, decisions, inapplicable, violations, limits, blind } = totals;
  const isBlind = planted && !breaksAsRecorded(regression, result);
  return {
    replayed: replayed + 1,
    decisions: decisions + regression.decisions.length,
    inapplicable: inapplicable + result.inapplicable.length,
    violations: violations + (result.violation !== null && !planted ? 1 : 0),
    limits: limits + (result.verdict === 'limit' ? 1 : 0),
    blind: isBlind ? [...blind, regression.name] : blind,
  };
}

function breaksAsRecorded({ file }: Regression, { violation }: RunResult): boolean {
  if (violation === null) return false;
  return file.expect === null || violation.property === file.expect.property;
}

/**
 * Builds the report of a regression that failed again with `result`. The file written to
 * `directory` holds the run of the current peer, so all of its decisions apply. Throws RaftSimError
 * E_NONDETERMINISM.
 */
export function investigateRegression(
  scenario: Scenario,
  { path, name, file }: Regression,
  result: RunResult,
  directory: string,
): FailureReport {
  const recorded: Schedule = { ...file.schedule, scenario: scenario.name };
  const { schedule } = toDecisions(scenario.peer, recorded);
  const again = recordRun(scenario.peer, schedule).result;
  // A peer that mutates its inputs behaves differently during recording, which freezes nothing.
  const run = isSameFailure(again, result)
    ? { schedule, result: again, source: path }
    : { schedule: recorded, result, source: path };
  return { ...reportFailure(scenario, run, directory), regression: name };
}

function isSameFailure({ violation: a }: RunResult, { violation: b }: RunResult): boolean {
  return a !== null && b !== null && signatureOf(a) === signatureOf(b);
}
