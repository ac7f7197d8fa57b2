/** `lab` with one seed: runs the tests in sequence and prints results in the course's format. */
import { createHash } from 'node:crypto';
import { labVerdict } from '../../../campaign/kinds/lab/runs.ts';
import {
  triageLabRun,
  NOT_WRITTEN,
  type LabFailureReport,
} from '../../../campaign/kinds/lab/failure.ts';
import { requireSameRun, traceLab } from '../../../campaign/kinds/lab/trace.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { toSeed } from '../../../campaign/engine/seeds.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import { formatLabHeading } from '../../../lab/report.ts';
import type { LabRun } from '../../../lab/run.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { printable } from '../../../lib/errors.ts';
import { formatDuration, label, plural } from '../../output/format.ts';
import { printRepeatedFailure, printLabDetails, printWarnings } from './failure.ts';
import type { Reporters } from '../../options/reporters.ts';
import { toCampaignReport, type LabResults } from './lab-report.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { addCheckCounts, NO_CHECK_COUNTS } from '../../../sim/check/invariants/catalogue.ts';
import { summariseChecks } from '../../../record/format/checks.ts';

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

export interface SingleSeedOptions {
  readonly subject: LabSubject;
  readonly tests: readonly LabTest[];
  readonly seed: bigint;
  /** The directory for failure files, or null to write none. */
  readonly failures: string | null;
}

/** Returns the exit code. Throws RaftSimError if a failure does not reproduce. */
export async function runSingleSeed(
  options: SingleSeedOptions,
  reporters: Reporters,
): Promise<ExitCode> {
  const { subject, tests, seed, failures } = options;
  const terminal = wrapping(reporters.console);
  const totals = new Totals();
  const reports: LabFailureReport[] = [];
  /** The first test that reported each kind of failure. */
  const firstReported = new Map<string, string>();
  printColumnNames(terminal);
  for (const test of tests) {
    terminal.out(formatLabHeading(test));
    const startMs = performance.now();
    const run = await subject.run(test, { seed: toSeed(seed) });
    const elapsedMs = performance.now() - startMs;
    totals.add(run, elapsedMs);
    printReport(terminal, run, elapsedMs);
    if (labVerdict(run) === 'failed') {
      const report = await triageLabRun(subject, { test: test.name, seed, run }, failures);
      reports.push(report);
      const kind = failureKind(run);
      const first = firstReported.get(kind);
      if (first === undefined) printLabDetails(terminal, report);
      else printRepeatedFailure(terminal, report, first);
      firstReported.set(kind, first ?? test.name);
    }
  }
  const catalogue = subject.checkResults(totals.checks);
  terminal.out(`Checks: ${printable(summariseChecks(catalogue))}`);
  totals.print(terminal);
  const title = `Lab, ${plural(tests.length, 'test')}, seed ${seed}`;
  const ran = tests.map(({ name: test }) => ({ test, runs: 1 }));
  const seeds = { first: seed, last: seed };
  const end = { ...totals.facts(), title, seeds, tests: ran, catalogue, failures: reports };
  return reporters.conclude(toCampaignReport(end), totals.exitCode());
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
  terminal.out(`${label('Hash')}${run.hash}, in two runs of ${run.events} events`);
  const totals = new Totals();
  totals.add(run, elapsedMs);
  return totals.exitCode();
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

class Totals {
  private readonly counts = { passed: 0, failed: 0, limit: 0 };
  checks = NO_CHECK_COUNTS;
  private seconds = 0;
  private elapsedMs = 0;
  private readonly digest = createHash('sha256');

  add(run: LabRun, elapsedMs: number): void {
    this.counts[labVerdict(run)]++;
    this.checks = addCheckCounts(this.checks, run.checkCounts ?? NO_CHECK_COUNTS);
    this.seconds += run.report.seconds;
    this.elapsedMs += elapsedMs;
    this.digest.update(run.hash);
  }

  /** Makes no claim that the hash is reproducible, because only a second run could show that. */
  print(terminal: Terminal): void {
    const { passed, failed, limit } = this.counts;
    const all = passed + failed + limit;
    const virtual = `${this.seconds.toFixed(1)} virtual seconds in ${formatDuration(this.elapsedMs)}`;
    const factor = Math.round((this.seconds * 1_000) / Math.max(this.elapsedMs, 1));
    const words = `${passed} of ${all} passed`;
    const unknown = limit === 0 ? '' : `, ${limit} reached a limit and are inconclusive`;
    terminal.out(
      `${terminal.style(passed === all ? 'green' : 'red', words)}${unknown}: ${virtual}, ${factor} times faster`,
    );
    terminal.out(`Hash ${this.hash()}`);
  }

  private hash(): string {
    return this.digest.copy().digest('hex').slice(0, 16);
  }

  facts(): Omit<LabResults, 'title' | 'seeds' | 'tests' | 'catalogue' | 'failures'> {
    const { passed, failed, limit } = this.counts;
    const verdict = failed > 0 ? 'failed' : limit > 0 ? 'limited' : 'passed';
    return {
      verdict,
      exitCode: this.exitCode(),
      hash: this.hash(),
      counts: { runs: passed + failed + limit, violations: failed, limits: limit },
      furtherFailures: 0,
      problems: limit === 0 ? [] : [`${plural(limit, 'run')} reached a limit`],
      elapsedMs: this.elapsedMs,
    };
  }

  exitCode(): ExitCode {
    if (this.counts.failed > 0) return ExitCode.Violation;
    return this.counts.limit > 0 ? ExitCode.Limit : ExitCode.Pass;
  }
}
