/** A lab campaign: runs lab tests with many seeds and sums up the results. */
import {
  addReachedCode,
  NO_REACHED_CODE,
  type ReachedCode,
} from '../../../lib/node/code-counters.ts';
import type { LabSubject } from '../../../project/lab/subject.ts';
import {
  addCheckCounts,
  NO_CHECK_COUNTS,
  type CheckCounts,
} from '../../../sim/check/invariants/catalogue.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import { chunkAt, type Chunk, type ChunkResult } from '../../engine/chunk.ts';
import type { Plan } from '../../engine/kind.ts';
import { addRun, NO_RUN_DIGEST, addDigests, type RunDigest } from '../../engine/run-digest.ts';
import { sum } from '../../engine/sum.ts';
import { startThreads, type Workers } from '../../engine/workers.ts';
import {
  confirmLabFailure,
  reportLabFailure,
  labSignatureOf,
  type LabFailureReport,
} from './failure.ts';
import {
  labJobs,
  labRunRange,
  labRunAt,
  type LabFinding,
  type LabRunId,
  type LabSpec,
  type LabTally,
  combine,
} from './runs.ts';
import { findLabDivergence } from './trace.ts';

export type LabResult = ChunkResult<LabFinding, readonly LabTally[]>;
export type LabWorkers = Workers<Chunk<LabRunId>, LabResult>;

export interface LabRequest {
  readonly spec: LabSpec;
  /** The implementation that the workers run, needed here to triage failures. */
  readonly subject: LabSubject;
  readonly jobs: number;
  /** Stop after this many distinct failures. */
  readonly maxFailures: number;
  /** The directory for the files of failures; null writes none. */
  readonly failuresDirectory: string | null;
}

/** The reported totals of a campaign. */
export interface LabTotals extends Pick<LabSums, 'repeats' | 'events' | 'seconds'> {
  readonly runs: number;
  readonly failed: number;
  /** Runs that were cut short. */
  readonly limited: number;
  readonly tests: readonly LabTestTotals[];
  /** A digest over the hashes of all runs. */
  readonly hash: string;
}

export interface LabOutcome extends Outcome<LabFailureReport>, LabTotals {
  readonly spec: LabSpec;
  /** The raw sums behind the totals, which can be merged with other shards'. */
  readonly sums: LabSums;
}

/** Runs a lab campaign. Rejects only on internal errors. */
export async function runLabCampaign(
  request: LabRequest,
  host: CampaignHost<LabFailureReport>,
  workers: LabWorkers = startThreads(labJobs, request.spec, request.jobs),
): Promise<LabOutcome> {
  const { spec, subject, failuresDirectory } = request;
  let sums = NO_LAB_RUNS;
  const { first, last } = labRunRange(spec);
  const plan: Plan<Chunk<LabRunId>, LabResult, LabFinding, LabFailureReport> = {
    jobAt: (index) => chunkAt(index, last - first + 1n, (number) => labRunAt(spec, first + number)),
    progressOf: ({ totals }) => ({
      done: totals.length,
      events: sum(totals, ({ events }) => events),
      simulatedUs: sum(totals, ({ seconds }) => seconds) * 1_000_000,
      found: totals.filter(({ verdict }) => verdict === 'failed').length,
    }),
    add(result) {
      sums = addLabRuns(sums, result);
      return result;
    },
    signatureOf: labSignatureOf,
    triage: (finding) => reportLabFailure(subject, finding, failuresDirectory),
    confirm: (report) => confirmLabFailure(subject, report, failuresDirectory),
    findDivergence: async ({ test = '', seed }) => ({
      parting: await findLabDivergence(subject, { test, seed }),
    }),
  };
  const outcome = await runCampaign(plan, request, workers, host);
  return { ...outcome, spec, sums, ...labTotalsOf(spec, sums) };
}

/** Derives the totals. Tests are in the requested order, including those that did not run. */
export function labTotalsOf({ tests }: LabSpec, sums: LabSums): LabTotals {
  const { repeats, events, seconds, digest } = sums;
  const totals = tests.map((test) =>
    testTotalsOf(sums.tests.find((each) => each.test === test) ?? noRunsOf(test)),
  );
  return {
    runs: sum(totals, ({ runs }) => runs),
    failed: sum(totals, ({ failed }) => failed),
    limited: sum(totals, ({ limits }) => limits),
    repeats,
    events,
    seconds,
    tests: totals,
    hash: digest.slice(0, 16),
  };
}

/** Adds runs to `sums`. `totals` and `hashes` describe the same runs in the same order. */
export function addLabRuns(
  sums: LabSums,
  { totals, hashes, repeats }: Pick<LabResult, 'totals' | 'hashes' | 'repeats'>,
): LabSums {
  return totals.reduce(
    (all, tally, i) => {
      const {
        test,
        seed,
        events,
        seconds,
        checkCounts = NO_CHECK_COUNTS,
        code = NO_REACHED_CODE,
      } = tally;
      const digest = addRun(NO_RUN_DIGEST, `${test} ${seed}`, hashes[i]!);
      const tests = [sumsOfRun(tally)];
      return addLabSums(all, { ...checkCounts, repeats: 0, events, seconds, digest, tests, code });
    },
    { ...sums, repeats: sums.repeats + repeats },
  );
}

function sumsOfRun({ test, seed, verdict, seconds, rpcs, bytes }: LabTally): LabTestSums {
  const none = noRunsOf(test);
  if (verdict === 'failed') return { ...none, runs: 1, failed: 1, failedSeeds: [seed] };
  if (verdict === 'limit') return { ...none, runs: 1, limits: 1 };
  return { ...none, runs: 1, seconds: [seconds], rpcs: [rpcs], bytes: [bytes] };
}

function noRunsOf(test: string): LabTestSums {
  return { test, runs: 0, failed: 0, limits: 0, failedSeeds: [], seconds: [], rpcs: [], bytes: [] };
}

/** For an even number of values, the median is the lower of the middle two. */
export interface Spread {
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

/** The sums of one test's runs. Plain data. */
export interface LabTestSums {
  readonly test: string;
  readonly runs: number;
  readonly failed: number;
  /** Runs that were cut short. */
  readonly limits: number;
  /** In ascending order. Results of earlier versions do not list them. */
  readonly failedSeeds?: readonly bigint[] | undefined;
  /** The cost of each passing run, in any order. Seconds are simulated. */
  readonly seconds: readonly number[];
  readonly rpcs: readonly number[];
  readonly bytes: readonly number[];
}

/** The sums of all runs. Plain data. */
export interface LabSums extends CheckCounts {
  /** Runs that were repeated to check determinism. */
  readonly repeats: number;
  readonly events: number;
  /** Simulated time. */
  readonly seconds: number;
  readonly digest: RunDigest;
  readonly code: ReachedCode;
  /** Set if some runs are from a version that did not count checks. */
  readonly isUncounted?: boolean | undefined;
  /** Only the tests that have run. */
  readonly tests: readonly LabTestSums[];
}

export const NO_LAB_RUNS: LabSums = {
  repeats: 0,
  events: 0,
  seconds: 0,
  digest: NO_RUN_DIGEST,
  tests: [],
  code: NO_REACHED_CODE,
  ...NO_CHECK_COUNTS,
};

/** Adds the sums of two disjoint sets of runs. */
export function addLabSums(a: LabSums, b: LabSums): LabSums {
  return {
    repeats: a.repeats + b.repeats,
    events: a.events + b.events,
    seconds: a.seconds + b.seconds,
    digest: addDigests(a.digest, b.digest),
    tests: combine([...a.tests, ...b.tests], ({ test }) => test, addTests),
    code: addReachedCode(a.code, b.code),
    ...addCheckCounts(a, b),
    ...((a.isUncounted === true || b.isUncounted === true) && { isUncounted: true }),
  };
}

function addTests(a: LabTestSums, b: LabTestSums): LabTestSums {
  return {
    test: a.test,
    runs: a.runs + b.runs,
    failed: a.failed + b.failed,
    limits: a.limits + b.limits,
    failedSeeds: [...(a.failedSeeds ?? []), ...(b.failedSeeds ?? [])].sort((x, y) => Number(x - y)),
    seconds: a.seconds.concat(b.seconds),
    rpcs: a.rpcs.concat(b.rpcs),
    bytes: a.bytes.concat(b.bytes),
  };
}

export interface LabTestTotals extends Omit<LabTestSums, 'seconds' | 'rpcs' | 'bytes'> {
  /** The cost of the passing runs; null if none passed. Seconds are simulated. */
  readonly seconds: Spread | null;
  readonly rpcs: Spread | null;
  readonly bytes: Spread | null;
}

function testTotalsOf({ seconds, rpcs, bytes, ...counts }: LabTestSums): LabTestTotals {
  return {
    ...counts,
    seconds: spreadOf(seconds),
    rpcs: spreadOf(rpcs),
    bytes: spreadOf(bytes),
  };
}

/** Null for no values. */
export function spreadOf(values: readonly number[]): Spread | null {
  const sorted = Float64Array.from(values).sort();
  const { length } = sorted;
  if (length === 0) return null;
  return { min: sorted[0]!, median: sorted[(length - 1) >> 1]!, max: sorted[length - 1]! };
}
