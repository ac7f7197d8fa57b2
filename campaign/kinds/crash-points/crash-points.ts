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
import { formatSeed } from '../../../sim/random/choose.ts';
import { runSchedule } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import { signatureDigest } from '../../engine/failure-log.ts';
import type { Plan, Progress } from '../../engine/kind.ts';
import { jobsOfShard, type Shard } from '../../engine/shard.ts';
import { startThreads } from '../../engine/workers.ts';
import { confirmFailure, reportFailure, type FailureReport } from '../../failures/failure.ts';
import {
  addCrashTotals,
  crashPointJobs,
  NO_CRASHES,
  type CrashResult,
  type CrashTotals,
  type DistinctFinding,
} from './runs.ts';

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
  const seed = BigInt(formatSeed(request.schedule.seed));
  let totals: CrashTotals = NO_CRASHES;
  const plan: Plan<readonly CrashPoint[], CrashResult, DistinctFinding, CrashFailure> = {
    jobAt(index) {
      const job = points.slice(index * POINTS_PER_TASK, (index + 1) * POINTS_PER_TASK);
      return job.length === 0 ? undefined : job;
    },
    progressOf({ tried, events, findings, further }) {
      return { done: tried, events, found: findings.length + further };
    },
    add({ findings, further, lost = [], ...more }) {
      totals = addCrashTotals(totals, more);
      return { failures: findings, further, limits: lost.map((note) => ({ ...note, seed })) };
    },
    signatureOf({ violation, identity }) {
      const signature = signatureDigest(violation);
      return signatures.includes(signature) ? signature : (identity ?? signature);
    },
    triage: (finding) => triageCrash(request, finding),
    confirm: ({ report }) => confirmFailure(request.scenario, report),
  };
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
  return { ...outcome, ...places, shard, ...totals };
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
