/** The `own-tests` campaign kind: its stored form, how runs and shards add up, and its failures. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { resultOrError, type RaftSimError } from '../../../../lib/errors.ts';
import { originOf } from '../../../../project/config/under-test.ts';
import { writeArtefact } from '../../../../project/files/artefact.ts';
import { thisEngine } from '../../../../project/files/this-engine.ts';
import {
  failureFields,
  printTestRunFile,
  runConditions,
  testName,
} from '../../../../project/lab/test-run-file.ts';
import { MAX_STRING } from '../../../../sim/schedule/file/checked-json.ts';
import { int, text } from '../../../../sim/schedule/file/fields.ts';
import { list, longList } from '../../../../sim/schedule/file/list.ts';
import type { Outcome } from '../../../engine/campaign.ts';
import type { LimitNote } from '../../../engine/kind.ts';
import { addDigests, NO_RUN_DIGEST, type RunDigest } from '../../../engine/run-digest.ts';
import { hasSeed } from '../../../engine/seed-set.ts';
import { mergedOutcome, triageAll, type CampaignKind } from '../../../journal/campaign-kind.ts';
import {
  amount,
  checkSeedSet,
  count,
  hex,
  limits,
  seed,
  seedSet,
  shard,
  type FieldsOf,
} from '../../../journal/fields.ts';
import { MAX_FAILURES } from '../../fuzz/definition.ts';
import { labRunCount, type LabRunId, type LabSpec, runOrder, combine } from '../runs.ts';

/** What files and reports call the peer. The directory's name may differ between machines. */
export const OWN_TESTS = { name: 'go test' };

export interface OwnTestsRequest extends Omit<LabSpec, 'without'> {
  /** Such as `go1.26.3`. */
  readonly toolchain: string;
  /** See {@link runConditions}. */
  readonly scheduler?: number | undefined;
  readonly race: boolean;
  /** Null: no limit. */
  readonly timeMs: number | null;
  readonly maxFailures: number;
}

/** How the runs of one test ended. */
export interface TestTotals {
  readonly test: string;
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly unfinished: number;
  /** The reason of a skipped run; empty if there is none. */
  readonly skipReason: string;
  /** How many of the skipped runs needed what the simulation lacks. */
  readonly notRunnable: number;
}

/** The runs of one test that failed in one way. The other fields describe the first of `seeds`. */
export interface FailureGroup extends LabRunId {
  readonly signature: string;
  /** Ascending. */
  readonly seeds: readonly bigint[];
  readonly kind: string;
  readonly site: string;
  readonly message: string;
  readonly details: readonly string[];
  readonly hash: string;
  readonly switches: number;
  readonly virtualUs: number;
  /** The directory of the failure's file. Set by merging. */
  readonly directory?: string | undefined;
}

export interface OwnTestsState {
  /** Only the tests that have run. */
  readonly tests: readonly TestTotals[];
  /** In the order of their first runs. */
  readonly found: readonly FailureGroup[];
  readonly limits: readonly LimitNote[];
  /** Runs that were repeated to check determinism. */
  readonly repeats: number;
  readonly switches: number;
  readonly virtualUs: number;
  readonly digest: RunDigest;
  readonly elapsedMs: number;
}

export interface TestFailureReport extends FailureGroup {
  /** The path of the failure's file, or why it could not be written. */
  readonly file: string | RaftSimError;
}

/** `failures` includes those found before an interruption. */
export interface OwnTestsOutcome extends Outcome<TestFailureReport> {
  readonly request: OwnTestsRequest;
  readonly state: OwnTestsState;
  /** Failures that are not in `state`, because the campaign ended during an earlier run. */
  readonly uncounted: readonly FailureGroup[];
}

export const ownTestsKind: CampaignKind<
  OwnTestsRequest,
  OwnTestsState,
  OwnTestsOutcome,
  TestFailureReport
> = {
  name: 'own-tests',
  request: z.strictObject({
    tests: list(testName, 1),
    ...seedSet,
    shard: shard.optional(),
    ...runConditions,
    timeMs: amount.nullable(),
    maxFailures: int(1, MAX_FAILURES),
  } satisfies FieldsOf<OwnTestsRequest>),
  done: z.strictObject({
    tests: list(
      z.strictObject({
        test: testName,
        passed: count,
        failed: count,
        skipped: count,
        unfinished: count,
        skipReason: text(MAX_STRING),
        notRunnable: count.default(0),
      }),
    ),
    found: longList(
      z.strictObject({
        test: testName,
        seed,
        signature: hex(16),
        seeds: longList(seed),
        ...failureFields,
        details: list(text(MAX_STRING)),
        hash: hex(16),
        switches: count,
        virtualUs: amount,
      }),
    ),
    limits,
    repeats: count,
    switches: count,
    virtualUs: amount,
    digest: hex(64),
    elapsedMs: amount,
  } satisfies FieldsOf<OwnTestsState>),
  validate(request, state, check) {
    checkSeedSet(request, check);
    const { tests, found } = state;
    tests.forEach(({ test, failed }, i) => {
      const isNew = tests.findIndex((each) => each.test === test) === i;
      const path = `done.tests[${i}]`;
      check(isNew && request.tests.includes(test), path, test, 'each test of the request once');
      const listed = found.flatMap((each) => (each.test === test ? each.seeds : [])).length;
      check(failed === listed, `${path}.failed`, failed, `${listed}, as in done.found`);
    });
    found.forEach(({ test, seed: first, seeds }, i) => {
      const hasRun = tests.some((each) => each.test === test) && hasSeed(request, first);
      const run = `${test}, seed ${first}`;
      check(hasRun && seeds[0] === first, `done.found[${i}]`, run, 'a run of the request');
    });
    const [done, max] = [sumOfTests(state).all, labRunCount(request)];
    check(BigInt(done) <= max, 'done.tests', done, `${max} runs or less`);
  },
  shardOf: (request) => request.shard,
  withShard: (request, selected) => ({ ...request, shard: selected }),
  sizeOf: labRunCount,
  emptyState: {
    tests: [],
    found: [],
    limits: [],
    repeats: 0,
    switches: 0,
    virtualUs: 0,
    digest: NO_RUN_DIGEST,
    elapsedMs: 0,
  },
  add(sum, more, { request, directory }) {
    const found = more.found.map((each) => ({ directory, ...each }));
    return addStates(request, sum, { ...more, found });
  },
  // A group holds its whole report, so no run is repeated.
  async restore({ request, state, earlierRelease }, host) {
    const failures = await triageAll(state.found, host, (group) =>
      saveFailure(request, group, group.directory ?? '.', earlierRelease),
    );
    const furtherFailures = sumOfTests(state).failed - failures.length;
    return {
      ...mergedOutcome(failures, { ...state, furtherFailures }),
      request,
      state,
      uncounted: [],
    };
  },
};

/** Adds the states of two disjoint sets of runs. */
export function addStates(
  { tests }: OwnTestsRequest,
  a: OwnTestsState,
  b: OwnTestsState,
): OwnTestsState {
  const order = runOrder(tests);
  return {
    tests: combine([...a.tests, ...b.tests], ({ test }) => test, addTotals),
    found: combine([...a.found, ...b.found], ({ signature }) => signature, addGroups).sort(order),
    limits: [...a.limits, ...b.limits].sort(order),
    repeats: a.repeats + b.repeats,
    switches: a.switches + b.switches,
    virtualUs: a.virtualUs + b.virtualUs,
    digest: addDigests(a.digest, b.digest),
    elapsedMs: a.elapsedMs + b.elapsedMs,
  };
}

function addTotals(a: TestTotals, b: TestTotals): TestTotals {
  return {
    test: a.test,
    passed: a.passed + b.passed,
    failed: a.failed + b.failed,
    skipped: a.skipped + b.skipped,
    unfinished: a.unfinished + b.unfinished,
    notRunnable: a.notRunnable + b.notRunnable,
    skipReason: a.skipReason > b.skipReason ? a.skipReason : b.skipReason,
  };
}

function addGroups(a: FailureGroup, b: FailureGroup): FailureGroup {
  const seeds = [...a.seeds, ...b.seeds].sort((x, y) => Number(x - y));
  return { ...(a.seed < b.seed ? a : b), seeds };
}

/** The numbers of runs by how they ended. `all` includes the skipped ones. */
export function sumOfTests({
  tests,
}: Pick<OwnTestsState, 'tests'>): Record<'all' | 'failed' | 'skipped' | 'unfinished', number> {
  const { passed, failed, skipped, unfinished } = tests.reduce(addTotals, noRunsOf(''));
  return { all: passed + failed + skipped + unfinished, failed, skipped, unfinished };
}

export function noRunsOf(test: string): TestTotals {
  return { test, passed: 0, failed: 0, skipped: 0, unfinished: 0, skipReason: '', notRunnable: 0 };
}

/**
 * Writes the file of a group's first run to `directory`. If an `earlierRelease` ran it, the file keeps that version,
 * because its seed may give another run today.
 */
export function saveFailure(
  { toolchain, race }: OwnTestsRequest,
  group: FailureGroup,
  directory: string,
  earlierRelease?: string,
): TestFailureReport {
  const { test, kind, site, message, hash } = group;
  const name = `${test}-${group.seed}${race ? '-race' : ''}-${hash}.json`;
  const path = join(directory, name);
  if (earlierRelease !== undefined && existsSync(path)) return { ...group, file: path };
  const origin = originOf(OWN_TESTS);
  const contents = printTestRunFile({
    engine: { ...thisEngine(), ...(earlierRelease !== undefined && { version: earlierRelease }) },
    directory: origin.file!,
    code: origin.code!,
    toolchain,
    race,
    test,
    seed: String(group.seed),
    expect: { kind, site, message, hash },
  });
  return { ...group, file: resultOrError(() => writeArtefact(directory, name, contents)) };
}
