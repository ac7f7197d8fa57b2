/** Prints what a campaign of the lab came to. All lines but the one about speed depend on the request alone. */
import { nameUnderTest, subjectUnderTest } from '../../../project/config/under-test.ts';
import type { LabOutcome } from '../../../campaign/kinds/lab/lab.ts';
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import type { LabTestTotals, Spread } from '../../../campaign/kinds/lab/totals.ts';
import { MAX_SEED } from '../../../campaign/engine/seeds.ts';
import { LAB_TESTS } from '../../../lab/suite/index.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { printable } from '../../../lib/errors.ts';
import {
  ENDINGS,
  exitCodeOf,
  hashWords,
  printProblems,
  printVerdict,
  repeatWords,
  speedWords,
  verdictOf,
} from '../../report/campaign.ts';
import { printMissing } from '../../report/missing.ts';
import { commandLine, ruleOptions } from '../../terminal/commands.ts';
import { grouped, label, plural } from '../../terminal/format.ts';
import { printLabDetails, printWarnings, replayCommand } from './words.ts';
import { columnsOf, type Terminal } from '../../terminal/terminal.ts';
import { printCheckSummary } from '../../report/checks.ts';
import type { CheckResult } from '../../../sim/check/invariants/catalogue.ts';

const NAME_WIDTH = 36;
/** What the whole table takes. */
const WIDE = 139;

const INCOMPLETE = 'INCOMPLETE: every run passed, but not all are there';

export function printLabFailure(terminal: Terminal, report: LabFailureReport): void {
  const { test, seed, run } = report;
  terminal.out('');
  terminal.out(
    `${terminal.style('red', `FAILED ${test.name}`)} with seed ${seed}, ${plural(test.servers, 'server')}`,
  );
  const failure = printable(run.report.failure ?? '');
  terminal.out(`${label('Failure')}${terminal.style('bold', failure)}`);
  printWarnings(terminal, run.report.warnings);
  printLabDetails(terminal, report);
}

/** Returns the exit code. */
export function printLabSummary(
  terminal: Terminal,
  outcome: LabOutcome,
  { work, missing }: { readonly work: string; readonly missing: string | null },
): ExitCode {
  const { runs, failed, seconds } = outcome;
  const out = (text: string): void => terminal.out(text);
  const verdict = verdictOf(outcome, outcome);
  out('');
  out(terminal.style('bold', headline(outcome)));
  printMissing(terminal, missing);
  const isUntested = verdict === 'passed' && missing !== null;
  if (isUntested) out(`${label('Verdict')}${terminal.style('yellow', INCOMPLETE)}`);
  else {
    printVerdict(terminal, verdict, outcome, {
      same: 'seed',
      failed: `FAILED: ${plural(failed, 'run')}`,
      passed: 'every run passed',
    });
  }
  for (const { test, seed, run } of outcome.failures) {
    out(`    ${test.name}, seed ${seed}: ${printable(run.report.failure ?? '')}`);
  }
  printProblems(terminal, outcome, 'failures', (run) => [replayCommand(run, outcome.spec.without)]);
  if (runs > 0) {
    printCheckSummary(terminal, labChecksOf(outcome));
    out(`${label('Repeated')}${repeatWords(outcome.repeats, outcome)}`);
    out(`${label('Hash')}${hashWords(outcome.hash, outcome)}`);
    printTable(terminal, outcome.tests);
    out('');
    out(`${label('Speed')}${speedWords(outcome, work, { runs }, seconds * 1_000_000)}`);
    printNext(terminal, outcome);
  }
  return isUntested ? ExitCode.Untested : exitCodeOf(verdict, outcome);
}

/** Empty if some runs are from a version that did not count checks. */
export function labChecksOf({ spec, sums }: LabOutcome): readonly CheckResult[] {
  if (sums.isUncounted === true) return [];
  return subjectUnderTest().without(spec.without).checkResults(sums);
}

export function headline({ spec, runs, endedBy }: LabOutcome): string {
  const peerFile = nameUnderTest();
  const { tests, firstSeed, lastSeed, shard } = spec;
  const to = lastSeed === MAX_SEED ? '' : lastSeed;
  const part = shard === undefined ? '' : ` (part ${shard.index} of ${shard.count})`;
  const peer = peerFile === null ? '' : ` with peer ${printable(peerFile)}`;
  return `Lab${peer}, ${plural(tests.length, 'test')}, seeds ${firstSeed}..${to}${part}: ${plural(runs, 'run')}${ENDINGS[endedBy]}`;
}

interface Row {
  readonly name: string;
  readonly counts: readonly string[];
  readonly seconds: readonly string[];
  readonly rpcs: readonly string[];
  readonly bytes: readonly string[];
}

/**
 * One line for each test. Of what runs cost, the smallest, the middle and the largest of those that passed; in less than `width`
 * for that, the middle.
 */
export function printTable(
  terminal: Terminal,
  tests: readonly LabTestTotals[],
  width = columnsOf(process.stdout),
): void {
  const longest = Math.max(...tests.map(({ test }) => test.length));
  const nameWidth = Math.max(NAME_WIDTH, longest + 5);
  const out = (row: Row): void => terminal.out(formatRow(row, nameWidth));
  const heads = ['min', 'median', 'max'];
  const counts = ['runs', 'failed'];
  const isNarrow = width < WIDE;
  terminal.out('');
  if (isNarrow) {
    out({
      name: '  Test, medians',
      counts,
      seconds: ['seconds'],
      rpcs: ['RPCs'],
      bytes: ['bytes'],
    });
  } else {
    out({
      name: '',
      counts: ['', ''],
      seconds: ['', '', 'virtual seconds'],
      rpcs: ['', '', 'RPCs'],
      bytes: ['', '', 'bytes'],
    });
    out({ name: '  Test', counts, seconds: heads, rpcs: heads, bytes: heads });
  }
  const shown = (cells: readonly string[]): readonly string[] =>
    isNarrow ? cells.slice(1, 2) : cells;
  for (const { test, runs, failed, seconds, rpcs, bytes } of tests) {
    if (runs === 0) continue;
    const line = formatRow(
      {
        name: `    ${test}`,
        counts: [grouped(runs), grouped(failed)],
        seconds: shown(spread(seconds, (value) => value.toFixed(1))),
        rpcs: shown(spread(rpcs, grouped)),
        bytes: shown(spread(bytes, grouped)),
      },
      nameWidth,
    );
    terminal.out(failed > 0 ? terminal.style('red', line) : line);
  }
}

function formatRow({ name, counts, seconds, rpcs, bytes }: Row, nameWidth: number): string {
  return [
    name.padEnd(nameWidth),
    formatCells(counts, 8),
    formatCells(seconds, 8),
    formatCells(rpcs, 9),
    formatCells(bytes, bytes.length === 1 ? 11 : 12),
  ].join('');
}

/** Cells that end in their columns; a text that is too wide takes from the empty cells before it. */
function formatCells(cells: readonly string[], width: number): string {
  const text = cells.filter((cell) => cell !== '').map((cell) => cell.padStart(width));
  return text.join('').padStart(cells.length * width);
}

function spread(values: Spread | null, format: (value: number) => string): readonly string[] {
  if (values === null) return ['-', '-', '-'];
  return [values.min, values.median, values.max].map((value) => format(value));
}

/** How to go on where a campaign was interrupted: with the first seed that has not run with all tests. */
function printNext(terminal: Terminal, { spec, runs, endedBy }: LabOutcome): void {
  const { tests, firstSeed, lastSeed, shard, without = [] } = spec;
  const next = firstSeed + BigInt(runs) / BigInt(tests.length);
  // A part is done again as a whole.
  if (endedBy !== 'interrupt' || next > lastSeed || shard !== undefined) return;
  const isDefault = tests.join() === LAB_TESTS.map(({ name }) => name).join();
  const names = isDefault ? '' : ` ${tests.join(' ')}`;
  const to = lastSeed === MAX_SEED ? '' : lastSeed;
  const again = commandLine(`lab${names}${ruleOptions({ without })} --seeds ${next}..${to}`);
  terminal.out(`${label('Next')}${again} continues where this ended`);
}
