/**
 * `lab` with a range of seeds: runs a campaign on worker threads and prints a summary table. Apart
 * from the speed, the output depends only on the request.
 */
import { workersFor } from '../../../campaign/engine/chunk.ts';
import type { Progress } from '../../../campaign/engine/kind.ts';
import { formatSeeds, seedAt } from '../../../campaign/engine/seed-set.ts';
import { labKind, toLabState } from '../../../campaign/kinds/lab/definition.ts';
import { isCompleted, writeResult } from '../../../campaign/journal/writer.ts';
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import {
  runLabCampaign,
  type LabOutcome,
  type LabRequest,
  type LabTestTotals,
} from '../../../campaign/kinds/lab/lab.ts';
import { labRunCount } from '../../../campaign/kinds/lab/runs.ts';
import { withRelease } from '../../../campaign/verdict.ts';
import { LAB_TESTS } from '../../../lab/suite/index.ts';
import { printable } from '../../../lib/errors.ts';
import { subjectUnderTest } from '../../../project/lab/subject.ts';
import { nameUnderTest } from '../../../project/config/under-test.ts';
import {
  printUnwritten,
  builtInRow,
  determinismRows,
  describeEnding,
  missingRow,
  problemRows,
  speedRow,
  subjectRows,
  untriggeredRow,
  type Circumstances,
  shardSuffix,
} from '../../output/campaign.ts';
import type { Reporters } from '../../options/reporters.ts';
import { codeOf, codeRows } from '../../output/code.ts';
import { ruleOptions } from '../../../project/files/run-arguments.ts';
import { commandLine } from '../../output/command-lines.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { formatDuration, grouped, plural, recentRate } from '../../output/format.ts';
import { ITEM, LINE, printRows, titleRows, verdictRows, type Row } from '../../output/report.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { withProgress, type Display } from '../../output/watch.ts';
import { printLabDetails, printWarnings, replayCommand, traceCommand } from './failure.ts';
import { decideLab, labChecks, labReport } from './lab-report.ts';

export interface SeedRangeOptions extends LabRequest {
  /** The directory for the result file, or null to write none. */
  readonly results: string | null;
}

/** Returns the exit code. */
export async function runSeedRange(
  terminal: Terminal,
  options: SeedRangeOptions,
  reporters: Reporters,
): Promise<ExitCode> {
  const { spec, subject, maxFailures, results } = options;
  const count = labRunCount(spec);
  const jobs = workersFor(count, options.jobs);
  const display: Display<Progress> = {
    share: ({ done }) => done / Number(count),
    describe: describer(),
  };
  return withProgress(terminal, display, async (watch) => {
    const outcome = await runLabCampaign(
      { ...options, jobs },
      {
        ...watch,
        onFailure(report): void {
          watch.pause();
          printLabFailure(reporters.console, report);
        },
        onConfirmed(report): void {
          watch.pause();
          printLabDetails(reporters.console, report);
        },
      },
    );
    watch.pause();
    let isUnwritten = false;
    if (results !== null && isCompleted(outcome)) {
      const request = { ...spec, maxFailures };
      const state = toLabState(outcome);
      isUnwritten = !writeResult(results, labKind, { peer: subject, request, state }, (error) =>
        printUnwritten(terminal, 'result', error),
      );
    }
    const end = { work: plural(jobs, 'worker'), missing: null, interrupt: watch.interrupt };
    return concludeLab(outcome, reporters, { ...end, isUnwritten });
  });
}

/** Prints and reports the outcome of a campaign or a merge. Returns the exit code. */
export function concludeLab(
  outcome: LabOutcome,
  reporters: Reporters,
  end: Circumstances,
): Promise<ExitCode> {
  const { spec, runs, seconds, failures, repeats, hash } = outcome;
  const terminal = wrapping(reporters.console);
  const verdict = withRelease(decideLab(outcome, end), end.earlierRelease);
  const title = headline(outcome);
  const subject = subjectUnderTest();
  const checks = runs > 0 ? labChecks(outcome) : null;
  const code = codeOf(subject, outcome.sums.code);
  printRows(terminal, [
    ...titleRows(title),
    missingRow(end.missing),
    ...verdictRows(verdict),
    ...failures.flatMap((each): Row[] => [
      [ITEM, `${each.test.name}, seed ${each.seed}: ${each.run.report.failure}`],
      [ITEM, `  ${replayCommand(each)}`, 'cyan'],
    ]),
    ...problemRows(outcome, 'failures', (run) => traceCommand(run, spec.without)),
    ...subjectRows(subject, checks),
    ...codeRows(code, runs, verdict.verdict === 'failed' ? 'brief' : 'normal'),
    untriggeredRow(checks ?? []),
  ]);
  if (runs > 0) {
    printRows(terminal, determinismRows(repeats, hash, outcome));
    printTable(terminal, outcome.tests);
    const speed = speedRow(outcome, end.work, { runs }, seconds * 1_000_000);
    printRows(terminal, [[LINE, ''], speed, ['Continue', nextCommand(outcome)]]);
  }
  printRows(terminal, [builtInRow(subject)]);
  return reporters.conclude(
    { ...labReport(outcome, verdict, title, end), code: code.coverage },
    code.files,
  );
}

function describer(): (progress: Progress, elapsedMs: number) => string {
  const describeRate = recentRate();
  return (progress, elapsedMs) =>
    [
      describeRate(progress, 'runs', elapsedMs),
      `${formatDuration(progress.simulatedUs / 1_000)} simulated`,
      `${grouped(progress.found)} failures`,
    ].join(', ');
}

const NAME_WIDTH = 36;
/** The width of the full table's columns after the name. */
const WIDE_COLUMNS = 103;

export function printLabFailure(terminal: Terminal, report: LabFailureReport): void {
  const { test, seed, run } = report;
  printRows(terminal, [
    ...titleRows(`FAILED ${test.name} with seed ${seed}, ${plural(test.servers, 'server')}`, 'red'),
    ['Failure', run.report.failure, 'bold'],
  ]);
  printWarnings(terminal, run.report.warnings);
}

function headline(outcome: LabOutcome): string {
  const { spec, runs } = outcome;
  const peerFile = nameUnderTest();
  const { tests, shard } = spec;
  const peer = peerFile === null ? '' : ` with peer ${printable(peerFile)}`;
  return `Lab${peer}, ${plural(tests.length, 'test')}, seeds ${formatSeeds(spec)}${shardSuffix(shard)}: ${plural(runs, 'run')}${describeEnding(outcome)}`;
}

/**
 * Prints a row per test with the minimum, median and maximum cost of its passing runs. If that does
 * not fit into `width`, prints only the medians.
 */
export function printTable(
  terminal: Terminal,
  tests: readonly LabTestTotals[],
  width = terminal.columns ?? Infinity,
): void {
  const longest = Math.max(...tests.map(({ test }) => test.length));
  const fullNameWidth = Math.max(NAME_WIDTH, longest + 5);
  const isNarrow = width < fullNameWidth + WIDE_COLUMNS;
  const nameWidth = isNarrow ? NAME_WIDTH : fullNameWidth;
  const parts = isNarrow ? (['median'] as const) : (['min', 'median', 'max'] as const);
  const costs = [
    ['seconds', 8],
    ['rpcs', 9],
    ['bytes', isNarrow ? 11 : 12],
  ] as const;
  const widths = [8, 8, ...costs.flatMap(([, each]) => parts.map(() => each))];
  const row = (name: string, cells: readonly string[]): string =>
    name.padEnd(nameWidth) + cells.map((cell, i) => cell.padStart(widths[i]!)).join('');
  terminal.out('');
  if (isNarrow)
    terminal.out(row('  Test, medians', ['runs', 'failed', 'seconds', 'RPCs', 'bytes']));
  else {
    const groups = ['virtual seconds', 'RPCs', 'bytes'].map((text, i) =>
      text.padStart(3 * costs[i]![1]),
    );
    terminal.out(row('', ['', '']) + groups.join(''));
    terminal.out(row('  Test', ['runs', 'failed', ...costs.flatMap(() => parts)]));
  }
  for (const { test, runs, failed, ...spreads } of tests.filter((each) => each.runs > 0)) {
    const cells = costs.flatMap(([cost]) =>
      parts.map((part) => {
        const value = spreads[cost]?.[part];
        return value === undefined ? '-' : cost === 'seconds' ? value.toFixed(1) : grouped(value);
      }),
    );
    // A long name gets its own line, which keeps the columns aligned.
    const names = test.length + 4 > nameWidth ? [`    ${test}`, ''] : [`    ${test}`];
    const last = row(names.pop()!, [grouped(runs), grouped(failed), ...cells]);
    for (const line of [...names, last])
      terminal.out(failed > 0 ? terminal.style('red', line) : line);
  }
}

/** The command that resumes an interrupted campaign at its first incomplete seed. */
function nextCommand({ spec, runs, endedBy }: LabOutcome): string | null {
  const { tests, lastSeed, shard, without = [] } = spec;
  const next = seedAt(spec, BigInt(runs) / BigInt(tests.length));
  // A shard can only be rerun as a whole.
  if (endedBy !== 'interrupt' || next > lastSeed || shard !== undefined) return null;
  const isDefault = tests.join() === LAB_TESTS.map(({ name }) => name).join();
  const names = isDefault ? '' : ` ${tests.join(' ')}`;
  const seeds = formatSeeds(spec, { first: next, last: lastSeed });
  return commandLine(`lab${names}${ruleOptions({ without })} --seeds ${seeds}`);
}
