/** The verdict, the summary and the report of a campaign of a directory's own Go tests. */
import { formatSeeds } from '../../../../campaign/engine/seed-set.ts';
import { labRunAt, labRunCount, labRunRange } from '../../../../campaign/kinds/lab/runs.ts';
import type { RunId } from '../../../../campaign/engine/kind.ts';
import {
  noRunsOf,
  OWN_TESTS,
  sumOfTests,
  type FailureGroup,
  type OwnTestsOutcome,
  type OwnTestsRequest,
  type TestFailureReport,
  type TestTotals,
} from '../../../../campaign/kinds/lab/own-tests/definition.ts';
import { bugOf, NONDETERMINISM_HINT } from '../../../../campaign/kinds/lab/own-tests/own-tests.ts';
import { decide, withRelease, type Verdict } from '../../../../campaign/verdict.ts';
import type { Explanation, TestBuild } from '../../../../lab/native/index.ts';
import { abridge } from '../../../../lib/arrays.ts';
import { printable } from '../../../../lib/errors.ts';
import type { CampaignReport, ReportedFailure } from '../../../../project/config/reporter.ts';
import { nameUnderTest } from '../../../../project/config/under-test.ts';
import type { Reporters } from '../../../options/reporters.ts';
import {
  commonFields,
  ENDINGS,
  engineEvidence,
  missingRow,
  printUnwritten,
  problemRows,
  speedRow,
  type Circumstances,
  type OwnField,
  shardSuffix,
} from '../../../output/campaign.ts';
import { commandLine } from '../../../output/command-lines.ts';
import type { ExitCode } from '../../../output/exit-codes.ts';
import { grouped, plural, shellQuote, shorten } from '../../../output/format.ts';
import { ITEM, LINE, printRows, titleRows, verdictRows, type Row } from '../../../output/report.ts';
import type { Terminal } from '../../../output/terminal.ts';

type Conditions = Pick<OwnTestsRequest, 'toolchain' | 'race'>;
/** A merge has no build, and knows only the conditions. */
type Subject = Conditions & Partial<TestBuild>;
type Failure = Pick<FailureGroup, 'kind' | 'site' | 'message' | 'details'>;

const UNCHECKED = 'assertions about speed or memory may pass here and fail under go test';

/** The command that runs `test` with `seeds`. */
export function labCommand(test: string, seeds: string, race: boolean, more = ''): string {
  return commandLine(`lab ${test} --own-tests --seeds ${seeds}${race ? ' --race' : ''}${more}`);
}

function traceCommand({ test = '', seed }: RunId, { race }: Conditions): string {
  return labCommand(test, String(seed), race, ' --trace');
}

function replayCommand(report: TestFailureReport, conditions: Conditions): string {
  const { file } = report;
  return typeof file === 'string'
    ? commandLine(`replay ${shellQuote(file)}`)
    : traceCommand(report, conditions);
}

/** `config.go:580: one(105) failed to reach agreement`. */
export function describeFailure({ site, message }: Pick<Failure, 'site' | 'message'>): string {
  return site === '' || message.includes(site) ? message : `${site}: ${message}`;
}

const SHARING =
  'the servers share their package variables here, unlike the processes of go test; a solution that keeps state in one may fail only here';

function section(name: string, [heading, ...lines]: readonly string[]): readonly Row[] {
  return [[name, heading ?? false], ...lines.map((line): Row => [ITEM, expandTabs(line)])];
}

export function failureRows({ hasDaemons = false }: Subject, failure: Failure): readonly Row[] {
  return [
    ['Failure', describeFailure(failure), 'bold'],
    ...failure.details.map((line): Row => [ITEM, expandTabs(line)]),
    ['Note', hasDaemons && SHARING],
  ];
}

export function explanationRows({
  answer,
  tester,
  servers,
  open,
  pauses,
  changes,
  rpcs,
}: Explanation): readonly Row[] {
  return [
    ...section('Answer', answer),
    ...section('Tester', tester),
    ...section('Servers', servers),
    ...section('Open calls', open),
    ...section('Pauses', pauses),
    ...section('Changes', changes),
    ...section('RPCs', rpcs),
  ];
}

/** The command that shows the run of the file at `path` on a timeline. */
export function exploreRow(path: string | false): Row {
  return ['Explore', path && commandLine(`explore ${shellQuote(path)}`), 'cyan'];
}

/** For a Raft of the course, the command that searches with invariants. */
export function searchRows({ isRaft }: Subject): readonly Row[] {
  if (isRaft !== true) return [];
  return [
    [
      'Search',
      "fuzz checks Raft's rules at every step, but not the tests' limits on time, RPCs and bytes:",
    ],
    ['', commandLine('fuzz'), 'cyan'],
  ];
}

/** Go indents with tabs, which would otherwise be escaped. */
export function expandTabs(line: string): string {
  return line.replaceAll('\t', '    ');
}

export function buildRow({ toolchain, race }: Conditions): Row {
  return ['Build', `${toolchain}, ${race ? 'with' : 'without'} the race detector`];
}

/** Prints the first run of a group. */
export function printTestFailure(
  terminal: Terminal,
  build: Subject,
  report: TestFailureReport,
): void {
  printRows(terminal, [
    ...titleRows(`FAILED ${report.test} with seed ${report.seed}`, 'red'),
    ...failureRows(build, report),
    ['Replay', replayCommand(report, build), 'cyan'],
    exploreRow(typeof report.file === 'string' && report.file),
    ...searchRows(build),
  ]);
  if (typeof report.file !== 'string') printUnwritten(terminal, "failure's file", report.file);
}

/** Prints what the repeats of a failed run have shown, if anything. */
export function printExplanation(
  terminal: Terminal,
  { test, seed }: RunId,
  explanation: Explanation,
): void {
  const rows = explanationRows(explanation).filter(([, text]) => text !== false);
  if (rows.length > 0)
    printRows(terminal, [...titleRows(`Explanation of ${test} with seed ${seed}`), ...rows]);
}

/**
 * Prints and reports the outcome of a campaign or a merge. `journal` is the path from which it can
 * be resumed, and `unstalled` lists the tests that ran on an idle machine. Returns the exit code.
 */
export function concludeOwnTests(
  outcome: OwnTestsOutcome,
  reporters: Reporters,
  end: Circumstances,
  journal: string | null = null,
  unstalled: readonly string[] = [],
): Promise<ExitCode> {
  const { request, state, divergences } = outcome;
  const { all, skipped } = sumOfTests(state);
  const refused = state.tests.filter(({ notRunnable }) => notRunnable > 0).length;
  const verdict = withRelease(decideOwnTests(outcome, end), end.earlierRelease);
  const title = headline(outcome, end);
  const same = divergences.length > 0 ? 'some with a different hash' : 'with the same hash';
  const facts: readonly Row[] = [
    buildRow(request),
    ['Skipped', skipped > 0 && `${plural(skipped, 'run')}, counted neither way`, 'yellow'],
    ['', refused > 0 && `${plural(refused, 'test')} not runnable here; use go test`, 'yellow'],
    ['Unchecked', UNCHECKED],
    ['', !request.race && 'data races, such as concurrent map writes; only --race finds those'],
    ['', unstalled.length > 0 && `pauses in the course's measurements: ${unstalled.join(', ')}`],
    ['Repeated', state.repeats > 0 && `${plural(state.repeats, 'passing run')}, ${same}`],
    ['Hash', all > 0 && state.digest.slice(0, 16)],
  ];
  printRows(reporters.console, titleRows(title));
  printTests(reporters.console, outcome);
  printRows(reporters.console, [
    [LINE, ''],
    missingRow(end.missing),
    ...verdictRows(verdict),
    ...problemRows({ ...outcome, furtherFailures: 0 }, '', (run) => traceCommand(run, request)),
    ...outcome.uncounted.flatMap((run): Row[] => [
      [
        'Uncounted',
        `${run.test} failed with seed ${run.seed}, after a run that was stopped:`,
        'red',
      ],
      ['', traceCommand(run, request), 'cyan'],
    ]),
    [ITEM, divergences.length > 0 && NONDETERMINISM_HINT],
    ...facts,
    ...(all > 0
      ? [speedRow(outcome, end.work, { switches: state.switches }, state.virtualUs)]
      : []),
    ['Continue', journal && commandLine(`lab --own-tests --resume ${shellQuote(journal)}`), 'cyan'],
  ]);
  return reporters.conclude({
    ...commonFields(OWN_TESTS, verdict, outcome, facts, end),
    ...ownFields(outcome, end),
    title,
  });
}

/** The totals of every requested test, in the order of the request. */
function totalsOf({ request, state }: OwnTestsOutcome): readonly TestTotals[] {
  return request.tests.map(
    (test) => state.tests.find((each) => each.test === test) ?? noRunsOf(test),
  );
}

/** Names the tests that `--time` did not reach. A shard has only some of the tests' runs. */
function gapsOf(outcome: OwnTestsOutcome, { missing }: Circumstances): readonly string[] {
  const { request, state, endedBy } = outcome;
  const idle = request.tests.filter((test) => !state.tests.some((each) => each.test === test));
  const isWhole = request.shard === undefined && missing === null;
  const isExplained = !isWhole || (endedBy !== 'time' && endedBy !== 'done');
  return idle.length === 0 || isExplained ? [] : [`${abridge(idle, 3)} did not run`];
}

function decideOwnTests(outcome: OwnTestsOutcome, end: Circumstances): Verdict {
  const { request, state } = outcome;
  const { all, failed, skipped, unfinished } = sumOfTests(state);
  const runs = all - skipped;
  return decide(
    {
      ...engineEvidence(outcome, end),
      runs,
      failed,
      limited: unfinished,
      isEmptyShard: request.shard !== undefined && labRunCount(request) === 0n,
      gaps: gapsOf(outcome, end),
    },
    {
      input: 'seed',
      failed: ['FAILED', `${grouped(failed)} of ${plural(runs, 'run')}`],
      passed: skipped > 0 ? 'every run passed or was skipped' : 'every run passed',
    },
  );
}

/** The first and the last seed that ran; null if none did, or if they are not known. */
function seedsRun(
  { request, state, endedBy }: OwnTestsOutcome,
  { missing }: Circumstances,
): { readonly first: bigint; readonly last: bigint } | null {
  const done = BigInt(sumOfTests(state).all);
  // Merged shards that stopped early leave gaps.
  const hasGaps = missing !== null || (endedBy === 'done' && done < labRunCount(request));
  if (done === 0n || hasGaps) return null;
  const { first } = labRunRange(request);
  return { first: labRunAt(request, first).seed, last: labRunAt(request, first + done - 1n).seed };
}

function headline(outcome: OwnTestsOutcome, end: Circumstances): string {
  const { request, state, endedBy } = outcome;
  const { tests, shard, firstSeed, lastSeed } = request;
  const { first, last } = seedsRun(outcome, end) ?? { first: firstSeed, last: lastSeed };
  const seeds = first === last ? `seed ${first}` : `seeds ${formatSeeds(request, { first, last })}`;
  const runs = plural(sumOfTests(state).all, 'run');
  return `Own tests of ${nameUnderTest()}, ${plural(tests.length, 'test')}, ${seeds}${shardSuffix(shard)}: ${runs}${ENDINGS[endedBy]}`;
}

const MAX_NAME_WIDTH = 46;
const MAX_SEEDS_LISTED = 8;
const MAX_SUMMARY_TEXT = 200;

/** Prints a line for each test, followed by the groups of failures that were first found in it. */
function printTests(terminal: Terminal, outcome: OwnTestsOutcome): void {
  const { request, failures } = outcome;
  const width = Math.min(MAX_NAME_WIDTH, Math.max(...request.tests.map(({ length }) => length)));
  for (const totals of totalsOf(outcome)) {
    const { test, passed, failed, unfinished } = totals;
    // Rows would be wrapped, which parts a long name from its counts.
    const line = printable(`  ${test.padEnd(width)}  ${describeTotals(totals)}`);
    const isClean = failed === 0 && unfinished === 0 && passed > 0;
    terminal.out(isClean ? line : terminal.style(failed > 0 ? 'red' : 'yellow', line));
    for (const group of failures.filter((each) => each.test === test)) {
      const [first, ...others] = failures.filter((each) => bugOf(each) === bugOf(group));
      if (group !== first) continue;
      const { length } = group.seeds;
      const seeds = abridge(group.seeds.map(String), MAX_SEEDS_LISTED);
      printRows(terminal, [
        [ITEM, `${grouped(length)} x ${shorten(describeFailure(group), MAX_SUMMARY_TEXT)}`],
        [ITEM, `  ${replayCommand(group, request)}`, 'cyan'],
        [ITEM, `  ${length === 1 ? 'seed' : 'seeds'} ${seeds}`],
        [ITEM, others.length > 0 && `  also in ${others.map((each) => each.test).join(', ')}`],
      ]);
    }
  }
}

/** `failed 3 of 500`. */
function describeTotals(totals: TestTotals): string {
  const { passed, failed, skipped, notRunnable, unfinished, skipReason } = totals;
  const leftOut = notRunnable > 0 ? 'not runnable' : 'skipped';
  const times = notRunnable > 0 && passed + failed === 0 ? '' : ` ${plural(skipped, 'time')}`;
  const runs = passed + failed + unfinished;
  const count = failed > 0 ? `failed ${grouped(failed)}` : `passed ${grouped(passed)}`;
  const parts = [
    runs > 0 && `${count} of ${grouped(runs)}`,
    unfinished > 0 && `${grouped(unfinished)} unfinished`,
    skipped > 0 && `${leftOut}${times}${skipReason && `: ${skipReason}`}`,
  ];
  return parts.filter(Boolean).join(', ') || 'not run';
}

function ownFields(
  outcome: OwnTestsOutcome,
  end: Circumstances,
): Pick<CampaignReport, Exclude<OwnField, 'title'> | 'catalogue' | 'excused'> {
  const { state, failures } = outcome;
  const { all, failed, skipped, unfinished } = sumOfTests(state);
  const seeds = seedsRun(outcome, end);
  return {
    scenario: 'lab',
    seeds: seeds && { first: String(seeds.first), last: String(seeds.last) },
    hash: state.digest.slice(0, 16),
    counts: {
      runs: all - skipped,
      violations: failed,
      limits: unfinished,
      skipped,
      repeats: state.repeats,
      events: state.switches,
    },
    checks: totalsOf(outcome).map((totals) => ({
      name: totals.test,
      kind: 'lab',
      times: totals.passed + totals.failed,
      failedSeeds: failures
        .flatMap((each) => (each.test === totals.test ? each.seeds : []))
        .sort((a, b) => Number(a - b))
        .map(String),
    })),
    unwatched: [],
    catalogue: [],
    excused: null,
    failures: failures.map((each) => toReportedFailure(each, outcome)),
    gaps: gapsOf(outcome, end),
  };
}

function toReportedFailure(
  report: TestFailureReport,
  { request, state }: OwnTestsOutcome,
): ReportedFailure {
  const { test, seed, seeds, site, switches, virtualUs, hash, file } = report;
  return {
    property: test,
    kind: 'lab',
    statement: `${test} ${describeTotals(state.tests.find((each) => each.test === test)!)}; ${grouped(seeds.length)} in this way`,
    source: printable(site || nameUnderTest()!),
    message: printable(describeFailure(report)),
    seed: String(seed),
    furtherSeeds: seeds.slice(1).map(String),
    regression: null,
    servers: 0,
    events: switches,
    timeUs: virtualUs,
    hash,
    file: typeof file === 'string' ? file : null,
    commands: {
      run: labCommand(test, String(seed), request.race),
      replay: replayCommand(report, request),
    },
    shrunk: null,
  };
}
