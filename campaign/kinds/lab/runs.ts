/** The worker side of a lab campaign: enumerates and executes its runs. */
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { testOfAnyEdition } from '../../../lab/suite/index.ts';
import { CodeObserver, type ReachedCode } from '../../../lib/node/code-counters.ts';
import { chunkedKind, type Runner, type ChunkedKind } from '../../engine/chunk.ts';
import type { RunId } from '../../engine/kind.ts';
import { seedAt, seedCount, type SeedSet } from '../../engine/seed-set.ts';
import { toSeed } from '../../engine/seeds.ts';
import { jobsOfShard, sizeOf, type Range, type Shard } from '../../engine/shard.ts';
import { subjectUnderTest, type LabSubject } from '../../../project/lab/subject.ts';
import type { CheckCounts } from '../../../sim/check/invariants/catalogue.ts';
import { groupsOf } from '../../../lib/arrays.ts';

/** Determines the runs of a campaign. Plain data, sent to the workers. */
export interface LabSpec extends SeedSet {
  /** Names of the tests to run with each seed. */
  readonly tests: readonly string[];
  /** Execute only the runs of this shard. */
  readonly shard?: Shard | undefined;
  /** The names of the disabled checks; absent if there are none. */
  readonly without?: readonly string[] | undefined;
}

/** One run: a test and its seed. */
export interface LabRunId extends RunId {
  readonly test: string;
}

/** The zero-based indices of the runs in the specification's shard. */
export function labRunRange(spec: LabSpec): Range {
  return jobsOfShard(seedCount(spec) * BigInt(spec.tests.length), spec.shard);
}

/** The number of runs in the specification's shard. */
export function labRunCount(spec: LabSpec): bigint {
  return sizeOf(labRunRange(spec));
}

/** All tests run with the first seed, then with the second. Failures are reported in this order. */
export function labRunAt(spec: LabSpec, number: bigint): LabRunId {
  const { tests } = spec;
  const count = BigInt(tests.length);
  return { test: tests[Number(number % count)]!, seed: seedAt(spec, number / count) };
}

/** Compares runs in the order of {@link labRunAt}. */
export function runOrder(tests: readonly string[]): (a: RunId, b: RunId) => number {
  return (a, b) =>
    Number(a.seed - b.seed) || tests.indexOf(a.test ?? '') - tests.indexOf(b.test ?? '');
}

/** `limit` means that the run was cut short and is inconclusive. */
export type LabVerdict = 'passed' | 'failed' | 'limit';

/** What is kept of every run. */
export interface LabTally extends LabRunId {
  readonly verdict: LabVerdict;
  readonly events: number;
  /** Simulated time. */
  readonly seconds: number;
  readonly rpcs: number;
  readonly bytes: number;
  readonly checkCounts?: CheckCounts | undefined;
  readonly code?: ReachedCode | undefined;
}

/** A run that did not pass, or was repeated. */
export interface LabFinding extends LabRunId {
  readonly run: LabRun;
}

const NO_FIGURES = { events: 0, seconds: 0, rpcs: 0, bytes: 0 };

export const labRuns: ChunkedKind<LabSpec, LabRunId, LabFinding, readonly LabTally[]> = {
  name: 'lab',
  measuresCode: true,
  sourceOf: ({ runs }) =>
    `the ${runs.length} runs from ${runs[0]!.test} with seed ${runs[0]!.seed} on`,
  createRunner: ({ without }) => createLabRunner(subjectUnderTest().without(without)),
  inspect: ({ run }) => ({
    hash: run.hash,
    breaksContract: run.violation?.kind === 'contract',
    limit: labVerdict(run) === 'limit' ? (run.limit?.message ?? '') : null,
  }),
  correct: (tallies, finding, at) => tallies.with(at, { ...tallies[at], ...tallyOf(finding) }),
  lose: (tallies, { test, seed }, at, isMissing) =>
    tallies.toSpliced(at, isMissing ? 0 : 1, { test, seed, verdict: 'limit', ...NO_FIGURES }),
};

export const labJobs = chunkedKind(labRuns);

/** Executes runs with the servers of `subject`. */
export function createLabRunner(
  subject: LabSubject,
): Runner<LabRunId, LabFinding, readonly LabTally[]> {
  const again = async ({ test, seed }: LabRunId, strict: boolean): Promise<LabFinding> => {
    const run = await subject.run(registeredTest(test), { seed: toSeed(seed), strict });
    return { test, seed, run };
  };
  return {
    isPure: subject.peer !== null,
    sum() {
      const tallies: LabTally[] = [];
      return {
        async run(id) {
          const code = new CodeObserver();
          code.begin();
          const finding = await again(id, false).finally(() => code.end());
          const tally = { ...tallyOf(finding), code: code.reached() };
          tallies.push(tally);
          return { hash: finding.run.hash, run: tally.verdict === 'passed' ? null : finding };
        },
        totals: () => tallies,
      };
    },
    repeat: again,
  };
}

/** Whether the run passed, failed, or was cut short. */
export function labVerdict({ report, violation, limit }: LabRun): LabVerdict {
  if (report.passed) return 'passed';
  return violation === null && limit !== null ? 'limit' : 'failed';
}

export function tallyOf({ test, seed, run }: LabFinding): LabTally {
  const { seconds, rpcs, bytes } = run.report;
  return {
    test,
    seed,
    verdict: labVerdict(run),
    events: run.events,
    seconds,
    rpcs,
    bytes,
    checkCounts: run.checkCounts,
  };
}

/** Throws Error if there is no such test. The command line has already checked this. */
export function registeredTest(name: string): LabTest {
  const test = testOfAnyEdition(name);
  if (test === undefined) throw new Error(`no test '${name}'`);
  return test;
}

/** Adds up the items with equal keys, and keeps them in the order of their first. */
export function combine<T>(
  all: readonly T[],
  keyOf: (each: T) => string,
  add: (a: T, b: T) => T,
): T[] {
  return groupsOf(all, keyOf).map((group) => group.reduce(add));
}
