/** A lab campaign: runs lab tests with many seeds and sums up the results. */
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import {
  addCheckCounts,
  NO_CHECK_COUNTS,
  type CheckCounts,
} from '../../../sim/check/invariants/catalogue.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import { chunkAt, type Chunk, type ChunkResult } from '../../engine/chunk.ts';
import type { Plan } from '../../engine/kind.ts';
import { addRun, NO_RUN_DIGEST, addDigests, type RunDigest } from '../../engine/run-digest.ts';
import { startThreads, type Workers } from '../../engine/workers.ts';
import { triageLabRun, labSignatureOf, type LabFailureReport } from './failure.ts';
import {
  labJobs,
  labRunRange,
  labRunAt,
  type LabFinding,
  type LabRunId,
  type LabSpec,
  type LabTally,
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
export interface LabTotals {
  readonly runs: number;
  readonly failed: number;
  /** Runs that were cut short. */
  readonly limited: number;
  /** Runs that were repeated to check determinism. */
  readonly repeats: number;
  readonly events: number;
  /** Simulated time. */
  readonly seconds: number;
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
  const counter = new LabCounter(spec);
  const { first, last } = labRunRange(spec);
  const plan: Plan<Chunk<LabRunId>, LabResult, LabFinding, LabFailureReport> = {
    jobAt: (index) => chunkAt(index, last - first + 1n, (number) => labRunAt(spec, first + number)),
    progressOf: ({ totals }) => ({
      done: totals.length,
      events: sum(totals.map(({ events }) => events)),
      simulatedUs: sum(totals.map(({ seconds }) => seconds)) * 1_000_000,
      found: totals.filter(({ verdict }) => verdict === 'failed').length,
    }),
    add(result) {
      counter.add(result);
      return result;
    },
    signatureOf: labSignatureOf,
    triage: (finding) => triageLabRun(subject, finding, failuresDirectory),
    findDivergence: ({ test = '', seed }) => findLabDivergence(subject, { test, seed }),
  };
  const outcome = await runCampaign(plan, request, workers, host);
  const sums = counter.sums();
  return { ...outcome, spec, sums, ...labTotalsOf(spec, sums) };
}

/** Derives the totals. Tests are in the requested order, including those that did not run. */
export function labTotalsOf({ tests }: LabSpec, sums: LabSums): LabTotals {
  const { repeats, events, seconds, digest } = sums;
  const totals = tests.map((test) =>
    testTotalsOf(sums.tests.find((each) => each.test === test) ?? new LabTestCounter(test).sums()),
  );
  return {
    runs: sum(totals.map(({ runs }) => runs)),
    failed: sum(totals.map(({ failed }) => failed)),
    limited: sum(totals.map(({ limits }) => limits)),
    repeats,
    events,
    seconds,
    tests: totals,
    hash: digest.slice(0, 16),
  };
}

class LabCounter {
  private readonly counters: ReadonlyMap<string, LabTestCounter>;
  private readonly counts = { repeats: 0, events: 0, seconds: 0 };
  private digest = NO_RUN_DIGEST;
  private checks = NO_CHECK_COUNTS;

  constructor({ tests }: LabSpec) {
    this.counters = new Map(tests.map((test) => [test, new LabTestCounter(test)]));
  }

  /** `totals` and `hashes` describe the same runs in the same order. */
  add({ totals, hashes, repeats }: LabResult): void {
    totals.forEach((tally, i) => {
      const { test, seed, events, seconds } = tally;
      this.counters.get(test)!.add(tally);
      this.checks = addCheckCounts(this.checks, tally.checkCounts ?? NO_CHECK_COUNTS);
      this.counts.events += events;
      this.counts.seconds += seconds;
      this.digest = addRun(this.digest, `${test} ${seed}`, hashes[i]!);
    });
    this.counts.repeats += repeats;
  }

  sums(): LabSums {
    const tests = [...this.counters.values()].map((counter) => counter.sums());
    const { counts, digest } = this;
    return { ...counts, ...this.checks, digest, tests: tests.filter(({ runs }) => runs > 0) };
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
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
  ...NO_CHECK_COUNTS,
};

/** Adds the sums of two disjoint sets of runs. */
export function addLabSums(a: LabSums, b: LabSums): LabSums {
  const tests = new Map(a.tests.map((each) => [each.test, each]));
  for (const more of b.tests) {
    const known = tests.get(more.test);
    tests.set(more.test, known === undefined ? more : addTests(known, more));
  }
  return {
    repeats: a.repeats + b.repeats,
    events: a.events + b.events,
    seconds: a.seconds + b.seconds,
    digest: addDigests(a.digest, b.digest),
    tests: [...tests.values()],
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
    seconds: [...a.seconds, ...b.seconds],
    rpcs: [...a.rpcs, ...b.rpcs],
    bytes: [...a.bytes, ...b.bytes],
  };
}

export interface LabTestTotals extends Pick<LabTestSums, 'test' | 'runs' | 'failed' | 'limits'> {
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

/** Adds up the runs of one test, one by one. */
class LabTestCounter {
  private readonly test: string;
  private runs = 0;
  private failed = 0;
  private limits = 0;
  private readonly seconds: number[] = [];
  private readonly rpcs: number[] = [];
  private readonly bytes: number[] = [];

  constructor(test: string) {
    this.test = test;
  }

  add({ verdict, seconds, rpcs, bytes }: LabTally): void {
    this.runs++;
    if (verdict === 'failed') this.failed++;
    if (verdict === 'limit') this.limits++;
    if (verdict !== 'passed') return;
    this.seconds.push(seconds);
    this.rpcs.push(rpcs);
    this.bytes.push(bytes);
  }

  sums(): LabTestSums {
    const { test, runs, failed, limits, seconds, rpcs, bytes } = this;
    return { test, runs, failed, limits, seconds, rpcs, bytes };
  }
}

/** Null for no values. */
export function spreadOf(values: readonly number[]): Spread | null {
  const sorted = Float64Array.from(values).sort();
  const { length } = sorted;
  if (length === 0) return null;
  return { min: sorted[0]!, median: sorted[(length - 1) >> 1]!, max: sorted[length - 1]! };
}
