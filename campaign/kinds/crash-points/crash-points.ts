/**
 * Crashes the servers of one run at every point where a crash can matter, and triages the failures.
 * The outcome does not depend on the number of workers.
 */
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { crashBase, type CrashBase } from '../../../search/crash-points/base.ts';
import {
  findCrashPoints,
  sampleEvenly,
  type CrashPoint,
} from '../../../search/crash-points/find.ts';
import type { CrashFinding } from '../../../search/crash-points/trials.ts';
import {
  addCheckCounts,
  NO_CHECK_COUNTS,
  type CheckCounts,
} from '../../../sim/check/invariants/catalogue.ts';
import { formatSeed } from '../../../sim/random/choose.ts';
import { runSchedule } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import { signatureDigest } from '../../engine/failure-log.ts';
import type { JobFindings, Plan, Progress } from '../../engine/kind.ts';
import { jobsOfShard, type Shard } from '../../engine/shard.ts';
import { startThreads } from '../../engine/workers.ts';
import { confirmFailure, reportFailure, type FailureReport } from '../../failures/failure.ts';
import { crashPointJobs, type CrashResult, type DistinctFinding } from './runs.ts';

/** Enough to amortise replaying up to the first point, and few enough to balance the workers. */
const POINTS_PER_TASK = 25;
/** A worker thread is not worth starting for fewer tasks. */
const TASKS_PER_WORKER = 4;

export interface CrashRequest {
  readonly scenario: Scenario;
  readonly schedule: Schedule;
  /** Names the schedule in errors. */
  readonly source: string;
  /** Use at most this many decisions of the run; undefined means all before the heal phase. */
  readonly maxDecisions: number | undefined;
  /** The maximum number of points. */
  readonly limit: number;
  /** Try only the points of this shard. */
  readonly shard?: Shard | undefined;
  readonly jobs: number;
  /** Stop after this many distinct failures. */
  readonly maxFailures: number;
  readonly failuresDirectory: string;
}

/** A crash that leads to a violation, with its report. */
export interface CrashFailure {
  readonly finding: DistinctFinding;
  readonly report: FailureReport;
}

/** Where servers can crash in a run. */
export interface CrashPlaces {
  readonly base: CrashBase;
  /** The number of possible crashes in the run. */
  readonly ways: number;
  /** How many of these have distinct effects. */
  readonly different: number;
  /** The points to try, across all shards. */
  readonly chosen: readonly CrashPoint[];
}

export interface CrashSearch extends Outcome<CrashFailure>, CrashTotals, CrashPlaces {
  /** The shard that was tried, if not all points were. */
  readonly shard?: Shard | undefined;
}

export interface CrashTotals {
  /** How many points were tried. */
  readonly tried: number;
  readonly runs: number;
  readonly events: number;
  /** Runs that were cut short by a limit. */
  readonly limited: number;
  /** Explains the first violation that was withheld, if one was. */
  readonly withheld?: string | undefined;
  /** Absent if some runs are from a version that did not count checks. */
  readonly checks?: CheckCounts | undefined;
}

export const NO_CRASHES = { tried: 0, runs: 0, events: 0, limited: 0, checks: NO_CHECK_COUNTS };

export function addCrashTotals(a: CrashTotals, b: CrashTotals): CrashTotals {
  return {
    tried: a.tried + b.tried,
    runs: a.runs + b.runs,
    events: a.events + b.events,
    limited: a.limited + b.limited,
    withheld: a.withheld ?? b.withheld,
    checks: a.checks && b.checks && addCheckCounts(a.checks, b.checks),
  };
}

/** Deterministic. */
export function findCrashPlaces({
  scenario,
  schedule,
  maxDecisions,
  limit,
}: Pick<CrashRequest, 'scenario' | 'schedule' | 'maxDecisions' | 'limit'>): CrashPlaces {
  const base = crashBase(scenario.peer, schedule, maxDecisions);
  const { points, ways } = findCrashPoints(scenario.peer, base.schedule);
  return { base, ways, different: points.length, chosen: sampleEvenly(points, limit) };
}

/** `onProgress` also receives the number of points. Rejects only on internal errors. */
export async function searchCrashPoints(
  request: CrashRequest,
  host: Omit<CampaignHost<CrashFailure>, 'onProgress'> & {
    onProgress(progress: Progress, all: number): void;
  },
): Promise<CrashSearch> {
  const { jobs, shard } = request;
  const places = findCrashPlaces(request);
  const { base, chosen } = places;
  const { first, last } = jobsOfShard(BigInt(chosen.length), shard);
  const points = chosen.slice(Number(first), Number(last) + 1);
  // A violation that the run has without any inserted crash is not a finding.
  const signatures = base.violation === null ? [] : [signatureDigest(base.violation)];
  const plan = new CrashPlan(request, points, signatures);
  const worth = Math.ceil(points.length / (POINTS_PER_TASK * TASKS_PER_WORKER));
  const workers = startThreads(crashPointJobs, base.schedule, Math.max(1, Math.min(jobs, worth)));
  const outcome = await runCampaign(
    plan,
    {
      jobs,
      maxFailures: request.maxFailures + signatures.length,
      from: { signatures, furtherFailures: 0, limits: [], elapsedMs: 0 },
    },
    workers,
    { ...host, onProgress: (progress) => host.onProgress(progress, points.length) },
  );
  return { ...outcome, ...places, shard, ...plan.totals };
}

class CrashPlan implements Plan<readonly CrashPoint[], CrashResult, CrashFinding, CrashFailure> {
  totals: CrashTotals = NO_CRASHES;
  private readonly request: CrashRequest;
  private readonly points: readonly CrashPoint[];
  private readonly ignored: readonly string[];

  constructor(request: CrashRequest, points: readonly CrashPoint[], ignored: readonly string[]) {
    this.ignored = ignored;
    this.request = request;
    this.points = points;
  }

  jobAt(index: number): readonly CrashPoint[] | undefined {
    const job = this.points.slice(index * POINTS_PER_TASK, (index + 1) * POINTS_PER_TASK);
    return job.length === 0 ? undefined : job;
  }

  progressOf({ points, events, findings, further }: CrashResult): Partial<Progress> {
    return { done: points, events, found: findings.length + further };
  }

  add(result: CrashResult): JobFindings<CrashFinding> {
    const { points, limits, findings, further, lost = [], ...more } = result;
    const seed = BigInt(formatSeed(this.request.schedule.seed));
    this.totals = addCrashTotals(this.totals, { ...more, tried: points, limited: limits });
    return { failures: findings, further, limits: lost.map((note) => ({ ...note, seed })) };
  }

  signatureOf({ violation, identity }: DistinctFinding): string {
    const signature = signatureDigest(violation);
    return this.ignored.includes(signature) ? signature : (identity ?? signature);
  }

  triage(finding: CrashFinding): CrashFailure {
    return triageCrash(this.request, finding);
  }

  confirm({ report }: CrashFailure): Promise<void> {
    return confirmFailure(this.request.scenario, report);
  }
}

/** Reports a finding, as `reportFailure` does. */
export function triageCrash(
  {
    scenario,
    source,
    failuresDirectory,
  }: Pick<CrashRequest, 'scenario' | 'source' | 'failuresDirectory'>,
  finding: DistinctFinding,
): CrashFailure {
  const { schedule } = finding;
  const result = runSchedule(scenario.peer, schedule);
  const run = { schedule, result, source: `a crash inserted into ${source}` };
  return { finding, report: reportFailure(scenario, run, failuresDirectory) };
}
