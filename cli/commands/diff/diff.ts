/** `raft-sim diff`: finds the first difference between two runs, or two versions of a peer. */
import { printable } from '../../../lib/errors.ts';
import { transpileExport } from '../../../project/config/load-peer.ts';
import { loadComparisonPeer } from '../../../project/config/under-test.ts';
import { describePeer } from '../../../project/config/under-test.ts';
import { align, differencesOf, type Alignment, type Row } from '../../../record/align.ts';
import { Recording } from '../../../record/recording.ts';
import { textOf } from '../../../sim/node/values.ts';
import { fillHelp } from '../../output/help.ts';
import { describeRunEvent, openRun } from '../../options/open-run.ts';
import { usageError } from '../../options/parse.ts';
import { isSeed, withTarget, type TargetFlags } from '../../options/target.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { grouped, label, plural } from '../../output/format.ts';
import { printRows } from '../../output/report.ts';
import type { Terminal } from '../../output/terminal.ts';
import type { AddCommand } from '../../options/add-command.ts';

const HELP = fillHelp(`
Name a second run, or another peer for the same run. Events are matched by what caused them, so neither time nor the order of
events at different servers makes a difference. Views, writes, messages, timers and answers are compared.

Exit codes
  0  the runs do not differ
  4  they differ`);

interface DiffFlags extends TargetFlags {
  readonly against?: string;
}

export const addDiffCommand: AddCommand = (program, terminal, finish) => {
  withTarget(program.command('diff'))
    .argument('[other]', 'the seed or file to compare it with')
    .description('find the first difference between two runs, or two peers')
    .option('--against <file>', 'run the same schedule on this peer; FILE#NAME for a named export')
    .addHelpText('after', HELP)
    .action(async (target: string, other: string | undefined, flags: DiffFlags) => {
      const [a, b] = await openBoth(terminal, target, other, flags);
      const alignment = align(a, b);
      const names = [target, other ?? `the same on ${flags.against}`] as const;
      printRows(terminal, [['Peer', describePeer(a.peer)]]);
      for (const line of diffLines([a, b], names, alignment)) terminal.out(printable(line));
      finish(alignment.first < 0 ? ExitCode.Pass : ExitCode.Divergence);
    });
};

async function openBoth(
  terminal: Terminal,
  target: string,
  other: string | undefined,
  flags: DiffFlags,
): Promise<[Recording, Recording]> {
  const { against, scenario: _scenario, strategy: _strategy, peers: _peers, ...fileFlags } = flags;
  if ((other === undefined) === (against === undefined)) {
    throw usageError(`diff needs either a second run or --against FILE`);
  }
  // When a seed is compared with a file, each takes only the options that apply to it.
  const isMixed = other !== undefined && isSeed(target) !== isSeed(other);
  const open = async (name: string): Promise<Recording> => {
    const own = isMixed ? (isSeed(name) ? flags : fileFlags) : flags;
    const { recording, notes } = await openRun(name, { ...own, command: 'diff' });
    if (notes.length > 0) for (const line of [printable(name), ...notes]) terminal.err(line);
    return recording;
  };
  const first = await open(target);
  if (against === undefined) return [first, await open(other!)];
  if (!first.canResume) {
    throw usageError('--against does not apply to a lab run');
  }
  return [
    first,
    new Recording(await loadComparisonPeer(await transpileExport(against)), first.schedule),
  ];
}

/** Two aligned runs as text. */

type Pair<T> = readonly [a: T, b: T];

/** Both verdicts and the first difference. The caller must make the lines printable. */
function diffLines(
  runs: Pair<Recording>,
  names: Pair<string>,
  { rows, first }: Alignment,
): string[] {
  const heads = runs.map(({ length, violation, result }, i) => {
    const outcome = violation === null ? result.verdict : `violates ${violation.property}`;
    return `${'AB'[i]}: ${names[i]}: ${plural(length, 'event')}, ${outcome}`;
  });
  if (first < 0) return [...heads, 'Every server does the same in both.'];
  const count = (counts: (row: Row) => boolean): string => grouped(rows.filter(counts).length);
  const tally = [
    `${count(({ same }) => same)} the same`,
    `${count(({ a, b, same }) => a >= 0 && b >= 0 && !same)} changed`,
    `${count(({ b }) => b < 0)} only in A`,
    `${count(({ a }) => a < 0)} only in B`,
  ];
  return [
    ...heads,
    `The first difference, after ${plural(first, 'event')} in common:`,
    ...differenceLines(runs, rows[first]!),
    `${label('Events')}${tally.join(', ')}`,
  ];
}

const formatValue = (value: unknown): string => (value === undefined ? 'nothing' : textOf(value));

function differenceLines([left, right]: Pair<Recording>, { a, b }: Row): string[] {
  if (b < 0) return [`${label('Only in A')}${describeRunEvent(left, a)}`];
  if (a < 0) return [`${label('Only in B')}${describeRunEvent(right, b)}`];
  const fields = differencesOf(left, a, right, b).map(
    ({ path, before, after }) => `${path}: ${formatValue(before)} | ${formatValue(after)}`,
  );
  if (fields.length === 0) fields.push('the same outcome, but after another event at this server');
  return [
    `${label('A')}${describeRunEvent(left, a)}`,
    `${label('B')}${describeRunEvent(right, b)}`,
    ...fields.map((field, i) => `${label(i === 0 ? 'Differs' : '')}${field}`),
  ];
}
