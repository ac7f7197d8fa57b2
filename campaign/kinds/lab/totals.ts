/** What runs of the lab come to, taken together: sums that add up, whoever did the runs, and what is told of them. */
import { addDigests, NO_RUN_DIGEST, type RunDigest } from '../../engine/run-digest.ts';
import type { LabTally } from './runs.ts';
import {
  addCheckCounts,
  type CheckCounts,
  NO_CHECK_COUNTS,
} from '../../../sim/check/invariants/catalogue.ts';

/** Of some runs; the median of an even number is the lower one in the middle. */
export interface Spread {
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

/** What the runs of one test add up to. Plain data. */
export interface LabTestSums {
  readonly test: string;
  readonly runs: number;
  readonly failed: number;
  /** Runs that were cut short. */
  readonly limits: number;
  /** What each run cost that passed, in any order. Seconds are virtual. */
  readonly seconds: readonly number[];
  readonly rpcs: readonly number[];
  readonly bytes: readonly number[];
}

/** What all runs add up to. Plain data. */
export interface LabSums extends CheckCounts {
  /** Runs done a second time. */
  readonly repeats: number;
  readonly events: number;
  /** Virtual. */
  readonly seconds: number;
  readonly digest: RunDigest;
  /** Set if some runs are from a version that did not count checks. */
  readonly isUncounted?: boolean | undefined;
  /** Those that have run. */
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

/** Both taken together. No run may be in both of them. */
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
  /** What those cost that passed; null if none did. Seconds are virtual. */
  readonly seconds: Spread | null;
  readonly rpcs: Spread | null;
  readonly bytes: Spread | null;
}

export function testTotalsOf({ seconds, rpcs, bytes, ...counts }: LabTestSums): LabTestTotals {
  return {
    ...counts,
    seconds: spreadOf(seconds),
    rpcs: spreadOf(rpcs),
    bytes: spreadOf(bytes),
  };
}

/** Adds up the runs of one test, one by one. */
export class LabTestCounter {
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
