/** `raft-sim blame`: finds the decision that sealed a failure. */
import type { Command } from 'commander';
import { wilson } from '../../../campaign/kinds/hunt/statistics.ts';
import { jsonText, printable } from '../../../lib/errors.ts';
import { withLocalRules } from '../../../record/cause/conflict.ts';
import { sentenceOf } from '../../../record/format/events.ts';
import type { Recording } from '../../../record/recording.ts';
import { blame, type BlameOptions, type Blame } from '../../../search/blame/blame.ts';
import { filled } from '../../options/filled.ts';
import { openRun, warningsOf } from '../../options/open-run.ts';
import { parseInteger } from '../../options/parse.ts';
import { targetWords, withTarget, type TargetFlags } from '../../options/target.ts';
import { commandLine } from '../../terminal/commands.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { label, plural } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const HELP = filled(`
Random walks take over at points along the run. The share of them that break the same property says how likely the failure
was there. The largest rise is narrowed down to one event.

A longer --horizon finds earlier decisions, as the walks have more time to run into their consequences.

The local rules watch unless you pass --end-to-end, whatever a file says: they notice sooner.`);

interface BlameFlags extends TargetFlags, BlameOptions {
  readonly json?: true;
}

/** Adds the command to `program`. */
export function addBlameCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('blame'))
    .description('find the decision that sealed a failure')
    .option('--positions <N>', 'points along the run (default 40)', (text) =>
      parseInteger('--positions', text, 2, 1_000),
    )
    .option('--futures <N>', 'walks from each point (default 50)', (text) =>
      parseInteger('--futures', text, 1, 10_000),
    )
    .option('--horizon <N>', 'events of each walk (default: 4 for each server)', (text) =>
      parseInteger('--horizon', text, 1, 100_000),
    )
    .option('--json', 'print the curve as JSON')
    .addHelpText('after', HELP)
    .action(async (target: string, flags: BlameFlags) => {
      const opened = await openRun('blame', target, flags);
      for (const warning of warningsOf(opened)) terminal.err(printable(warning));
      const recording =
        flags.endToEnd === true ? opened.recording : withLocalRules(opened.recording);
      const curve = blame(recording, flags);
      if (flags.json === true) terminal.data(jsonText(curve, 2));
      else {
        for (const line of blameLines(recording, curve)) terminal.out(printable(line));
        const step = `step ${targetWords(target, recording.schedule)} --at ${curve.jump?.event ?? 0}`;
        terminal.out(`${label('Step')}${commandLine(step)}`);
      }
      finish(ExitCode.Pass);
    });
}

/** A blame curve as text. */

const BAR = 30;

const percent = (share: number): string => String(Math.round(100 * share));

/** The curve, with equal neighbours in one row, and the event to blame. Not yet safe to print. */
export function blameLines(recording: Recording, curve: Blame): string[] {
  const { property, futures, horizon, points, jump } = curve;
  const starts = [...points.keys()].filter((i) => points[i]!.failing !== points[i - 1]?.failing);
  const rows = starts.map((start, i) => {
    const { position, failing } = points[start]!;
    const last = points[(starts[i + 1] ?? points.length) - 1]!.position;
    const { low, high } = wilson(failing, futures);
    const bar = '#'.repeat(Math.round((BAR * failing) / futures));
    const cells = [
      (last === position ? `${position}` : `${position}..${last}`).padStart(14),
      `${percent(failing / futures)} %`.padStart(6),
      `${percent(low)}-${percent(high)}`.padStart(9),
      position - 1 === jump?.event ? `${bar} <- #${jump.event}` : bar,
    ];
    return cells.join('  ').trimEnd();
  });
  const then = recording.violation?.kind === 'liveness' ? ', then the faults stop' : '';
  return [
    `${property}: ${plural(futures, 'walk')} of ${plural(horizon, 'event')} from each of ${plural(points.length, 'position')}${then}`,
    '      position    fail  95 % band',
    ...rows,
    ...verdictOf(recording, curve),
  ];
}

function verdictOf(recording: Recording, { futures, jump }: Blame): string[] {
  if (jump === null) return [`${label('Blame')}no event: none makes the failure more likely`];
  const { event, before, after } = jump;
  const isClear = wilson(before, futures).high < wilson(after, futures).low;
  const doubt = isClear ? '' : '; that may be chance, so try more --futures';
  return [
    `${label('Blame')}${sentenceOf(recording, event)}`,
    `${label('Rise')}from ${percent(before / futures)} % to ${percent(after / futures)} %${doubt}`,
  ];
}
