/**
 * The round of `--last-failed`: the stored runs of the last campaign's failures, and then their seeds.
 * Like the corpus, it is counted apart from the seeds, whose totals and hash must not depend on it.
 */
import { relative } from 'node:path';
import { RaftSimError } from '../../../lib/errors.ts';
import { configUnderTest } from '../../../project/config/under-test.ts';
import { readForAnyPeer } from '../../../project/files/read-schedule.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { withRules } from '../../../sim/schedule/config.ts';
import { catchUserError } from '../../engine/errors.ts';
import { FailureLog, identityDigest, portableDigest } from '../../engine/failure-log.ts';
import { findFormerStall } from '../../failures/deprecated-stalls.ts';
import { confirmFailure, reportFailure, type FailureReport } from '../../failures/failure.ts';
import { shrunkFileOf, type LastFailure } from '../../failures/last-campaign.ts';
import type { Rechecked, RecheckRequest } from '../../failures/recheck.ts';
import { rerun } from '../../failures/rerun.ts';
import { asSearched, generateRun, type FuzzSpec } from './runs.ts';
import { Abandoned } from '../../watchdog/watchdog.ts';
import { tokenOf } from '../../../sim/random/seed-token.ts';

/** What has become of a failure. `detail` is a clause that explains the status. */
export interface FailureStatus {
  readonly status: 'still fails' | 'gone' | 'no longer applies' | 'known' | 'unknown';
  readonly detail?: string | undefined;
}

interface Finding extends FailureStatus {
  /** The repeated run, if the status is `still fails`. */
  readonly run?: Rechecked & Pick<FailureReport, 'replays'>;
}

export interface LastFailedRequest {
  readonly scenario: Scenario;
  readonly spec: FuzzSpec;
  readonly maxFailures: number;
  readonly failuresDirectory: string;
}

export interface LastFailedHost {
  readonly interrupt: AbortSignal;
  onStatus(failure: LastFailure, status: FailureStatus): void;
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
  readonly error: RaftSimError | null;
}

/** The option values of the configuration file, as {@link LastFailure} holds them. */
export function configuredOptions(): string {
  return JSON.stringify(configUnderTest().options ?? {});
}

/** Gives the status of every failure, and reports up to `maxFailures` distinct ones. */
export async function replayLastFailed(
  request: LastFailedRequest,
  failures: readonly LastFailure[],
  host: LastFailedHost,
): Promise<LastFailedOutcome> {
  const { scenario, maxFailures, failuresDirectory } = request;
  const log = new FailureLog<FailureReport>(maxFailures, () => {});
  const findings = new Map<LastFailure, Finding>();
  const isOver = (): boolean => host.interrupt.aborted || log.error !== null;
  const report = async (failure: LastFailure, { run }: Finding): Promise<void> => {
    if (run === undefined) return;
    const failing = { ...run, source: `seed ${tokenOf(failure)}` };
    await log.add(
      identityDigest(run.identity ?? run.result.hash),
      () => ({
        ...reportFailure(scenario, failing, failuresDirectory),
        scenario: failure.scenario,
        replays: run.replays,
      }),
      (made) => {
        host.onFailure(made, failure);
        return confirmFailure(scenario, made);
      },
    );
  };
  try {
    for (const failure of failures) {
      if (isOver()) break;
      findings.set(failure, await replayStored(request, failure));
      host.onStatus(failure, findings.get(failure)!);
    }
    for (const [failure, finding] of findings) await report(failure, finding);
    for (const [failure, stored] of findings) {
      if (isOver() || log.isFull || isOpen(stored)) continue;
      const finding = await runSeed(request, failure);
      findings.set(failure, finding);
      if (finding.status === 'unknown') host.onStatus(failure, finding);
      if (isOpen(finding)) await report(failure, finding);
      else host.onSettled(failure);
    }
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    if (!(error instanceof Abandoned)) log.error ??= error;
  }
  const count = (wanted: FailureStatus['status']): number =>
    [...findings.values()].filter(({ status }) => status === wanted).length;
  const [failed, limited] = [count('still fails'), count('unknown')];
  return {
    failures: log.reports,
    signatures: [...log.signatures],
    failed,
    limited,
    error: log.error,
  };
}

function isOpen({ status }: FailureStatus): boolean {
  return status === 'still fails' || status === 'unknown';
}

function inapplicable(detail: string): Finding {
  return { status: 'no longer applies', detail };
}

/** A partial fix may pass the shrunk run, so a failure is gone only if its original run passes too. */
async function replayStored(request: LastFailedRequest, failure: LastFailure): Promise<Finding> {
  const { file, servers, options } = failure;
  const { spec, scenario } = request;
  if (file === null) return inapplicable('its file could not be written');
  if (options !== configuredOptions()) return inapplicable('the configured options have changed');
  if (scenario.size === undefined && (servers < spec.peersMin || servers > spec.peersMax))
    return inapplicable(`--servers excludes its cluster of ${servers}`);
  const shrunk = shrunkFileOf(file);
  const first = shrunk === undefined ? null : await replayFile(request, failure, shrunk);
  if (first !== null && isOpen(first)) return first;
  const second = await replayFile(request, failure, file);
  return first === null || first.status === 'no longer applies' || isOpen(second) ? second : first;
}

async function replayFile(
  request: LastFailedRequest,
  failure: LastFailure,
  path: string,
): Promise<Finding> {
  const source = relative(process.cwd(), path);
  const read = await catchUserError(Promise.resolve(source).then(readForAnyPeer));
  if (read instanceof RaftSimError) return inapplicable(read.message);
  const { schedule: stored, expect } = read.file;
  const { property = failure.property } = expect ?? {};
  const config = withRules(stored.config, request.spec.rules ?? {});
  const schedule = { ...stored, scenario: request.scenario.name, config };
  const input = { schedule, property, strict: expect?.kind === 'contract' };
  const { run, ...status } = await runAgain(request, source, expect?.position ?? 0, input);
  if (run === undefined) return status;
  const violated = run.result.violation!.property;
  const isShrunk = path !== failure.file && violated === property;
  const detail = violated === property ? undefined : `it now violates ${violated}`;
  return { ...status, detail, run: { ...run, replays: isShrunk ? 'shrunk' : 'original' } };
}

/** Changed code takes other steps, so the seed may generate another run than the stored one. */
async function runSeed(request: LastFailedRequest, failure: LastFailure): Promise<Finding> {
  const { scenario, spec } = request;
  if (failure.scenario !== scenario.name) return inapplicable('it is a seed of another scenario');
  const { schedule } = generateRun(asSearched(scenario, spec), spec, BigInt(failure.seed));
  return runAgain(request, `seed ${tokenOf(failure)}`, 0, {
    schedule,
    property: null,
    strict: false,
  });
}

async function runAgain(
  { scenario, spec: { known }, maxFailures }: LastFailedRequest,
  source: string,
  events: number,
  input: Omit<RecheckRequest, 'needsIdentity'>,
): Promise<Finding> {
  const needsIdentity = maxFailures > 1 || known !== undefined;
  const run = await rerun({ scenario, source, events }, 'recheck', { ...input, needsIdentity });
  const { result, identity } = run;
  if (result.verdict === 'limit') return { status: 'unknown', detail: result.limit?.message };
  if (result.violation === null)
    return run.inapplicable == null ? { status: 'gone' } : inapplicable(run.inapplicable);
  const digests =
    identity === undefined ? [] : [identityDigest(identity), portableDigest(identity)];
  const match =
    known?.find((each) =>
      digests.some((digest) => digest === each.signature || digest === each.identity),
    ) ?? findFormerStall(known, identity ?? '');
  return match === undefined
    ? { status: 'still fails', run }
    : { status: 'known', detail: `it fails like ${match.name}` };
}
