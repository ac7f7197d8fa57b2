/** `raft-sim blame`: finds the event that made a failure likely. */
import { wilson } from '../../../campaign/kinds/bugs/statistics.ts';
import { jsonText, printable } from '../../../lib/errors.ts';
import { COLUMNS, wrapRow } from '../../../lib/wrap.ts';
import { describePeer } from '../../../project/config/under-test.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { locateConflict } from '../../../project/source/locate.ts';
import { conflictOf, withLocalRules } from '../../../record/cause/conflict.ts';
import type { Recording } from '../../../record/recording.ts';
import { blame, type BlameOptions, type Blame } from '../../../search/blame/blame.ts';
import { fillHelp } from '../../output/help.ts';
import { describeRunEvent, openRun } from '../../options/open-run.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { parseInteger } from '../../options/parse.ts';
import { withTarget, type TargetFlags } from '../../options/target.ts';
import { commandLine } from '../../output/command-lines.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { label, plural } from '../../output/format.ts';
import { findingLines } from '../../../record/counterexample/report.ts';
import type { AddCommand } from '../../options/add-command.ts';

const HELP = fillHelp(`
Starts random walks from points along the run. The share of walks that violate the same invariant estimates how likely the
failure was at that point. The largest rise is narrowed down to one event. That is the event that exposes the bug, such as a
crash, and need not be the faulty step. The report therefore starts with the cause or the suspects.

A longer --horizon finds earlier causes, because the walks have more time to reach their consequences.

Local invariants detect a bug sooner, so they are enabled whatever the file says, unless you pass --end-to-end.

Lab classes and peers that read a clock are not supported.`);

interface BlameFlags extends TargetFlags, BlameOptions {
  readonly json?: true;
  readonly output?: string;
}

export const addBlameCommand: AddCommand = (program, terminal, finish) => {
  withTarget(program.command('blame'))
    .description('find the event that made a failure likely')
    .option('--positions <N>', 'points along the run (default 40)', (text) =>
      parseInteger('--positions', text, 2, 1_000),
    )
    .option('--futures <N>', 'walks from each point (default 50)', (text) =>
      parseInteger('--futures', text, 1, 10_000),
    )
    .option('--horizon <N>', 'events of each walk (default: 4 for each server)', (text) =>
      parseInteger('--horizon', text, 1, 100_000),
    )
    .option('--json', 'print the curve as JSON instead of the report')
    .option(
      '-o, --output <file>',
      'also write the curve to this file as JSON',
      outputFile('--output'),
    )
    .addHelpText('after', HELP)
    .action(async (target: string, flags: BlameFlags) => {
      const { output } = flags;
      if (output !== undefined) {
        requireOther('--output', output, [target], 'another file than the one that is read');
      }
      const opened = await openRun(target, { ...flags, command: 'blame' });
      for (const note of opened.notes) terminal.err(note);
      const recording =
        flags.endToEnd === true ? opened.recording : withLocalRules(opened.recording);
      const { positions, futures, horizon } = flags;
      const curve = blame(recording, { positions, futures, horizon });
      if (output !== undefined) writeArtefactTo(output, `${jsonText(curve, 2)}\n`, '--output');
      if (flags.json === true) terminal.data(jsonText(curve, 2));
      else {
        const at = conflictOf(recording)!.misstep?.event ?? curve.jump?.event ?? 0;
        const step = commandLine(`step ${opened.resolved.args} --at ${at}`);
        for (const line of blameLines(recording, curve, step)) terminal.out(printable(line));
      }
      finish(ExitCode.Pass);
    });
};

const BAR_WIDTH = 30;

const percent = (share: number): string => String(Math.round(100 * share));

/** The event before a position. The table shows event numbers, as every other report does. */
const eventBefore = (position: number): string => (position === 0 ? 'start' : `#${position - 1}`);

/**
 * The cause or the suspects, the blamed event, the command that opens it, and the curve with equal neighbours merged into one
 * row. The caller must make the lines printable.
 */
export function blameLines(recording: Recording, curve: Blame, stepCommand?: string): string[] {
  const { property, futures, horizon, points, jump } = curve;
  const starts = [...points.keys()].filter((i) => points[i]!.failing !== points[i - 1]?.failing);
  const rows = starts.map((start, i) => {
    const { position, failing } = points[start]!;
    const last = points[(starts[i + 1] ?? points.length) - 1]!.position;
    const { low, high } = wilson(failing, futures);
    const bar = '#'.repeat(Math.round((BAR_WIDTH * failing) / futures));
    const cells = [
      [...new Set([position, last])].map(eventBefore).join('..').padStart(14),
      `${percent(failing / futures)} %`.padStart(6),
      `${percent(low)}-${percent(high)}`.padStart(9),
      position - 1 === jump?.event ? `${bar} <- #${jump.event}` : bar,
    ];
    return cells.join('  ').trimEnd();
  });
  const then = recording.violation?.kind === 'liveness' ? ', then the faults stop' : '';
  return [
    `Blame for the violation of ${property}`,
    ...wrapRow(label('Peer'), describePeer(recording.peer)),
    ...findingLines(locateConflict(recording), { columns: COLUMNS, verbose: true }),
    ...describeJump(recording, curve),
    ...(stepCommand === undefined ? [] : [`${label('Step')}${stepCommand}`]),
    '',
    `${plural(futures, 'walk')} of ${plural(horizon, 'event')} from each of ${plural(points.length, 'point')}${then}:`,
    '   after event    fail  95 % band',
    ...rows,
  ];
}

function describeJump(recording: Recording, { futures, jump }: Blame): string[] {
  if (jump === null) return [`${label('Blame')}no event: none makes the failure more likely`];
  const { event, before, after } = jump;
  const isClear = wilson(before, futures).high < wilson(after, futures).low;
  const doubt = isClear ? '' : '; that may be noise, so try more --futures';
  return [
    ...wrapRow(label('Blame'), describeRunEvent(recording, event)),
    ...wrapRow(
      label('Rise'),
      `from ${percent(before / futures)} % to ${percent(after / futures)} %${doubt}`,
    ),
  ];
}
