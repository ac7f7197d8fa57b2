/** `lab` with one seed: runs the tests in sequence and prints results in the course's format. */
import { createHash } from 'node:crypto';
import type { LimitNote } from '../../../campaign/engine/kind.ts';
import { mergedOutcome } from '../../../campaign/journal/campaign-kind.ts';
import {
  addLabRuns,
  labTotalsOf,
  NO_LAB_RUNS,
  type LabOutcome,
  type LabRequest,
} from '../../../campaign/kinds/lab/lab.ts';
import { labVerdict, tallyOf } from '../../../campaign/kinds/lab/runs.ts';
import { decide } from '../../../campaign/verdict.ts';
import {
  confirmLabFailure,
  reportLabFailure,
  rerunLab,
  NOT_WRITTEN,
  type LabFailureReport,
} from '../../../campaign/kinds/lab/failure.ts';
import { requireSameRun, traceLab } from '../../../campaign/kinds/lab/trace.ts';
import { toSeed } from '../../../campaign/engine/seeds.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import { formatLabHeading } from '../../../lab/report.ts';
import type { LabRun } from '../../../lab/run.ts';
import { builtInRow, subjectRows } from '../../output/campaign.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { catchUserError } from '../../../campaign/engine/errors.ts';
import { printError } from '../../output/errors.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { formatDuration, plural } from '../../output/format.ts';
import { colourOf, factsOf, printRows } from '../../output/report.ts';
import { printLabDetails, printWarnings, runCommand } from './failure.ts';
import type { Reporters } from '../../options/reporters.ts';
import { decideLab, labChecks, labReport } from './lab-report.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';

/** The name and width of each column of a result line. */
const RESULT_COLUMNS = [
  ['seconds', 8],
  ['servers', 9],
  ['RPCs', 8],
  ['bytes', 11],
  ['commands', 10],
  ['real time', 11],
] as const;

/** The width of `  ... Passed --`. */
const VERDICT_WIDTH = 15;

export interface SingleSeedOptions extends Pick<LabRequest, 'subject' | 'failuresDirectory'> {
  readonly tests: readonly LabTest[];
  readonly seed: bigint;
}

/** Returns the exit code. */
export async function runSingleSeed(
  options: SingleSeedOptions,
  reporters: Reporters,
): Promise<ExitCode> {
  const { subject, tests, seed, failuresDirectory } = options;
  const terminal = wrapping(reporters.console);
  const spec = { tests: tests.map(({ name }) => name), firstSeed: seed, lastSeed: seed };
  const digest = createHash('sha256');
  const limits: LimitNote[] = [];
  let sums = NO_LAB_RUNS;
  let totalMs = 0;
  let error: RaftSimError | null = null;
  const reports: LabFailureReport[] = [];
  /** The first test that reported each kind of failure. */
  const firstReported = new Map<string, string>();
  printColumnNames(terminal);
  for (const test of tests) {
    terminal.out(formatLabHeading(test));
    const startMs = performance.now();
    // Once a test has failed, a later one that hangs must not take the report with it.
    const run =
      reports.length === 0
        ? await subject.run(test, { seed: toSeed(seed) })
        : await rerunLab(subject, 'run', { test: test.name, seed });
    if (run instanceof RaftSimError) {
      error = run;
      break;
    }
    const elapsedMs = performance.now() - startMs;
    const finding = { test: test.name, seed, run };
    totalMs += elapsedMs;
    digest.update(run.hash);
    sums = addLabRuns(sums, { totals: [tallyOf(finding)], hashes: [run.hash], repeats: 0 });
    printReport(terminal, run, elapsedMs);
    if (labVerdict(run) === 'limit') limits.push({ ...finding, message: run.limit!.message });
    if (labVerdict(run) !== 'failed') continue;
    const report = reportLabFailure(subject, finding, failuresDirectory);
    reports.push(report);
    error = (await catchUserError(confirmLabFailure(subject, report, failuresDirectory))) ?? null;
    const kind = failureKind(run);
    const first = firstReported.get(kind);
    firstReported.set(kind, first ?? test.name);
    if (first === undefined) printLabDetails(terminal, report);
    else {
      printRows(terminal, [
        ['Same as', `${first} above; for details, run this test alone:`],
        ['', runCommand(finding, subject.disabled)],
      ]);
    }
    if (error !== null) break;
  }
  if (error !== null) printError(terminal, error);
  const outcome: LabOutcome = {
    ...mergedOutcome(reports, { furtherFailures: 0, limits, elapsedMs: totalMs }),
    ...labTotalsOf(spec, sums),
    spec: { ...spec, without: subject.disabled },
    sums,
    error,
    // Nothing claims that this hash is reproducible, because only a second run could show that.
    hash: digest.digest('hex').slice(0, 16),
  };
  const { runs, failed, limited, seconds, hash } = outcome;
  const verdict = decideLab(outcome, { missing: null });
  const unknown = limited === 0 ? '' : `, ${limited} reached a limit and are inconclusive`;
  const virtual = `${seconds.toFixed(1)} virtual seconds in ${formatDuration(totalMs)}`;
  const factor = Math.round((seconds * 1_000) / Math.max(totalMs, 1));
  const passed = terminal.style(
    colourOf(verdict.verdict),
    `${runs - failed - limited} of ${runs} passed`,
  );
  for (const [name, text] of factsOf(subjectRows(subject, labChecks(outcome)))) {
    terminal.out(`${name}: ${printable(text)}`);
  }
  terminal.out(`${passed}${unknown}: ${virtual}, ${factor} times faster`);
  terminal.out(`Hash ${hash}`);
  printRows(terminal, [builtInRow(subject)]);
  const title = `Lab, ${plural(tests.length, 'test')}, seed ${seed}`;
  return reporters.conclude(labReport(outcome, verdict, title, { missing: null }));
}

/**
 * The failure without its numbers and strings. It groups tests that fail for one reason, such as a
 * server that cannot start.
 */
function failureKind({ report }: LabRun): string {
  return (report.failure ?? '').replaceAll(/"[^"]*"|\d+/g, '');
}

/** Runs a test with a trace and again without. Throws RaftSimError if the runs differ. */
export async function runTrace(
  terminal: Terminal,
  options: Omit<SingleSeedOptions, 'tests'> & { readonly test: LabTest },
): Promise<ExitCode> {
  const { subject, test, seed } = options;
  terminal.out(formatLabHeading(test));
  const traced = await traceLab(subject, test, seed, (_number, lines) => {
    for (const line of lines) terminal.out(line);
  });
  const startMs = performance.now();
  const second = await subject.run(test, { seed: toSeed(seed) });
  const elapsedMs = performance.now() - startMs;
  const run = await requireSameRun(subject, { test: test.name, seed }, second, traced);
  printColumnNames(terminal);
  printReport(wrapping(terminal), run, elapsedMs);
  if (labVerdict(run) === 'failed') {
    const report = { ...NOT_WRITTEN, test, seed, run, without: subject.disabled, lines: [] };
    printLabDetails(wrapping(terminal), report);
  }
  printRows(terminal, [
    ...subjectRows(subject, null),
    ['Hash', `${run.hash}, in two runs of ${run.events} events`],
    builtInRow(subject),
  ]);
  const [failed, limited] = [labVerdict(run) === 'failed', labVerdict(run) === 'limit'];
  return decide({ runs: 1, failed: Number(failed), limited: Number(limited) }).exitCode;
}

function printColumnNames(terminal: Terminal): void {
  const names = RESULT_COLUMNS.map(([name, width]) => name.padStart(width));
  terminal.out(terminal.style('dim', ' '.repeat(VERDICT_WIDTH) + names.join('')));
}

/** Prints the course's result line in named columns, followed by any failure and warnings. */
function printReport(terminal: Terminal, { report }: LabRun, elapsedMs: number): void {
  const { passed, failure, seconds, peers, rpcs, bytes, commands } = report;
  const verdict = passed ? terminal.style('green', 'Passed') : terminal.style('red', 'Failed');
  const values = [seconds.toFixed(1), peers, rpcs, bytes, commands, `${elapsedMs.toFixed(0)} ms`];
  const cells = RESULT_COLUMNS.map(([, width], i) => ` ${values[i]}`.padStart(width));
  terminal.out(`  ... ${verdict} --${cells.join('')}`);
  for (const line of failure?.split('\n') ?? []) {
    terminal.out(`      ${terminal.style('bold', printable(line))}`);
  }
  printWarnings(terminal, report.warnings);
}
