/**
 * The round of `--last-failed`: it retries the failures of the last campaign, and any others in their folder.
 * Like the corpus, it is counted apart from the seeds, whose totals and hash must not depend on it.
 */
import { resolve, relative } from 'node:path';
import { RaftSimError } from '../../../lib/errors.ts';
import { currentName } from '../../../scenarios/adaptive.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catchUserError } from '../../engine/errors.ts';
import { FailureLog, identityDigest } from '../../engine/failure-log.ts';
import { confirmFailure, reportFailure, type FailureReport } from '../../failures/failure.ts';
import { configuredOptions, type LastFailure } from '../../failures/last-campaign.ts';
import { rerun } from '../../failures/rerun.ts';
import { isRecordedCheck } from '../../../sim/check/external-checks.ts';
import type { FuzzSpec } from './runs.ts';
import { Abandoned } from '../../watchdog/watchdog.ts';
import { tokenOf } from '../../../sim/random/seed-token.ts';
import { readFailure } from '../../failures/stored.ts';
import type { Retried, RetriedRun, RetryStatus } from '../../failures/retry.ts';
import { retryRequest } from './retry-request.ts';
import { mayBeChance } from '../../failures/baseline.ts';
import { withoutUnwantedChecks } from './unrecorded.ts';

export interface LastFailedRequest {
  readonly scenario: Scenario;
  readonly spec: FuzzSpec;
  readonly maxFailures: number;
  readonly failuresDirectory: string;
}

export interface LastFailedHost {
  readonly interrupt: AbortSignal;
  onStatus(failure: LastFailure, retried: Retried): void;
  /** `earlier` is the failure whose stored run or seed has failed again. */
  onFailure(report: FailureReport, earlier: LastFailure): void;
  /** Called for a failure that the next campaign need not try. */
  onSettled(failure: LastFailure): void;
}

export interface LastFailedOutcome {
  readonly failures: readonly FailureReport[];
  /** The digests of their identities, if the campaign compares failures. */
  readonly signatures: readonly string[];
  /** The numbers of runs that violated a check, and that were cut short. */
  readonly failed: number;
  readonly limited: number;
  /** Explains each retry whose violation was withheld. Those are no part of `limited`. */
  readonly withheld: readonly string[];
  readonly error: RaftSimError | null;
}

/** Gives the status of every failure, and reports up to `maxFailures` distinct ones. */
export async function replayLastFailed(
  request: LastFailedRequest,
  failures: readonly LastFailure[],
  host: LastFailedHost,
): Promise<LastFailedOutcome> {
  const { scenario, maxFailures, failuresDirectory } = request;
  const log = new FailureLog<FailureReport>(maxFailures, () => {});
  const findings = new Map<LastFailure, Retried>();
  let error: RaftSimError | null = null;
  for (const failure of failures) {
    if (host.interrupt.aborted) break;
    const retried = await catchUserError(retryLast(request, failure));
    if (retried instanceof RaftSimError) {
      if (!(retried instanceof Abandoned)) error = retried;
      break;
    }
    findings.set(failure, retried);
    host.onStatus(failure, retried);
    if (retried.status !== 'failing' && retried.status !== 'unfinished') host.onSettled(failure);
  }
  for (const [failure, { run }] of findings) {
    if (run === undefined) continue;
    // A new run of the seed has today's number of its scenario.
    const name = run.path === undefined ? currentName(failure.scenario) : failure.scenario;
    await log.add(
      identityDigest(run.identity ?? run.result.hash),
      () => ({
        ...reportFailure(
          scenario,
          { ...run, source: `seed ${tokenOf({ ...failure, scenario: name })}` },
          failuresDirectory,
        ),
        scenario: name,
        replays: replayedFile(failure, run),
      }),
      (made) => {
        host.onFailure(made, failure);
        return confirmFailure(scenario, made);
      },
    );
  }
  const count = (wanted: RetryStatus): number =>
    [...findings.values()].filter(({ status }) => status === wanted).length;
  const withheld = [...findings.values()].flatMap((each) => each.withheld ?? []);
  const [failed, limited] = [count('failing'), count('unfinished') - withheld.length];
  return {
    failures: log.reports,
    signatures: [...log.signatures],
    failed,
    limited,
    withheld,
    error: log.error ?? error,
  };
}

function replayedFile(
  { file }: LastFailure,
  { path, recorded, result }: RetriedRun,
): FailureReport['replays'] {
  if (path === undefined) return undefined;
  const isSame = isRecordedCheck(result.violation!.property, recorded);
  return resolve(path) !== file && isSame ? 'shrunk' : 'original';
}

async function retryLast(request: LastFailedRequest, failure: LastFailure): Promise<Retried> {
  const { scenario, spec, maxFailures } = request;
  let reason = whyExcluded(request, failure);
  const stored =
    reason === undefined
      ? readFailure(relative('.', failure.file!), ({ message }) => (reason = message))
      : [];
  const files =
    failure.isUnrecorded === true
      ? stored.map((file) => withoutUnwantedChecks(request, file))
      : stored;
  const origin = { ...spec, scenario: failure.scenario, seed: BigInt(failure.seed) };
  const input = { ...retryRequest(scenario, spec, files, origin), needsIdentity: maxFailures > 1 };
  const source = files.at(-1)?.path ?? `seed ${tokenOf(failure)}`;
  const retried = await rerun(
    { scenario, source, events: files.at(-1)?.expect?.position ?? 0 },
    'retry',
    input,
  );
  const violated = retried.run?.result.violation!.property;
  if (failure.isUnrecorded === true && violated && mayBeChance(scenario.peer, violated, spec))
    return {
      status: 'known',
      reason: 'it still fails, but the baseline tolerates a few such failures',
    };
  return files.length === 0 && retried.status === 'repaired'
    ? { status: 'inapplicable', reason: reason ?? 'its file no longer exists' }
    : retried;
}

/** Says why this campaign can try only the seed of a failure. */
function whyExcluded(
  { scenario, spec }: LastFailedRequest,
  { file, servers, options }: LastFailure,
): string | undefined {
  if (file === null) return 'its file could not be written';
  if (options !== configuredOptions()) return 'the configured options have changed';
  const isExcluded =
    scenario.size === undefined && (servers < spec.peersMin || servers > spec.peersMax);
  return isExcluded ? `--servers excludes its cluster of ${servers}` : undefined;
}
