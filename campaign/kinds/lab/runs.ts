/** The runs of a campaign of the lab: which there are, and how one is done. */
import type { LabTest } from '../../../lab/report/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { labTestNamed } from '../../../lab/suite/index.ts';
import { kindOfRuns, type Runner, type RunsKind } from '../../engine/chunk.ts';
import type { RunId } from '../../engine/kind.ts';
import { toSeed } from '../../engine/seeds.ts';
import { partOf, sizeOf, type Range, type Shard } from '../../engine/shard.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';
import type { CheckCounts } from '../../../sim/check/invariants/catalogue.ts';

/** Plain data: it crosses to the workers. */
export interface LabSpec {
  /** Names of the tests to run with each seed. */
  readonly tests: readonly string[];
  readonly firstSeed: bigint;
  /** The last seed, included. */
  readonly lastSeed: bigint;
  /** Only this part of the runs is done here. */
  readonly shard?: Shard | undefined;
  /** The names of the disabled checks; absent if there are none. */
  readonly without?: readonly string[] | undefined;
}

/** One run: a test and its seed. */
export interface LabRunId extends RunId {
  readonly test: string;
}

/** The runs that are done here, by their numbers from 0 on. */
export function labPartOf({ tests, firstSeed, lastSeed, shard }: LabSpec): Range {
  return partOf((lastSeed - firstSeed + 1n) * BigInt(tests.length), shard);
}

/** Number of runs to be done here. */
export function labRunCount(spec: LabSpec): bigint {
  return sizeOf(labPartOf(spec));
}

/** The first seed runs with all tests, then the second, and so on; failures are told in this order. */
export function labRunAt({ tests, firstSeed }: LabSpec, number: bigint): LabRunId {
  const count = BigInt(tests.length);
  return { test: tests[Number(number % count)]!, seed: firstSeed + number / count };
}

/** How a run went. `limit`: it was cut short and says nothing about the peer. */
export type LabVerdict = 'passed' | 'failed' | 'limit';

/** What is kept of every run. */
export interface LabTally extends LabRunId {
  readonly verdict: LabVerdict;
  readonly events: number;
  /** Virtual. */
  readonly seconds: number;
  readonly rpcs: number;
  readonly bytes: number;
  readonly checkCounts?: CheckCounts | undefined;
}

/** A run that did not simply pass. */
export interface LabFinding extends LabRunId {
  readonly run: LabRun;
}

const NO_FIGURES = { events: 0, seconds: 0, rpcs: 0, bytes: 0 };

export const labRuns: RunsKind<LabSpec, LabRunId, LabFinding, readonly LabTally[]> = {
  name: 'lab',
  sourceOf: ({ runs }) =>
    `the ${runs.length} runs from ${runs[0]!.test} with seed ${runs[0]!.seed} on`,
  runnerOf: ({ without }) => labRunnerOf(subjectUnderTest().without(without)),
  judge: ({ run }) => ({
    hash: run.hash,
    breaksContract: run.violation?.kind === 'contract',
    limit: verdictOf(run) === 'limit' ? (run.limit?.message ?? '') : null,
  }),
  correct: (tallies, finding, at) => tallies.with(at, tallyOf(finding)),
  lose: (tallies, { test, seed }, at, isMissing) =>
    tallies.toSpliced(at, isMissing ? 0 : 1, { test, seed, verdict: 'limit', ...NO_FIGURES }),
};

export const lab = kindOfRuns(labRuns);

/** Whoever does the runs with the servers of `subject`. */
export function labRunnerOf(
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
          const finding = await again(id, false);
          const tally = tallyOf(finding);
          tallies.push(tally);
          return { hash: finding.run.hash, run: tally.verdict === 'passed' ? null : finding };
        },
        totals: () => tallies,
      };
    },
    again,
  };
}

/** Whether the run passed, failed, or was cut short. */
export function verdictOf({ report, violation, limit }: LabRun): LabVerdict {
  if (report.passed) return 'passed';
  return violation === null && limit !== null ? 'limit' : 'failed';
}

function tallyOf({ test, seed, run }: LabFinding): LabTally {
  const { seconds, rpcs, bytes } = run.report;
  return {
    test,
    seed,
    verdict: verdictOf(run),
    events: run.events,
    seconds,
    rpcs,
    bytes,
    checkCounts: run.checkCounts,
  };
}

/** The test of this name, which the command line has checked. */
export function registeredTest(name: string): LabTest {
  const test = labTestNamed(name);
  if (test === undefined) throw new Error(`no test '${name}'`);
  return test;
}
