/** The command `raft-sim replay`: its options, and which run they mean. */
import type { Command } from 'commander';
import { REPLAY_HELP } from '../../options/help.ts';
import { labRunOf } from '../../options/lab-run.ts';
import { parseInteger, usage } from '../../options/parse.ts';
import { drawnBy, readWatched, withTarget, type TargetFlags } from '../../options/target.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { InspectOptions } from './inspect-stops.ts';
import { replayLabRun } from './lab-run.ts';
import { replayFile, replaySeed, traceWindow } from './replay.ts';

interface ReplayFlags extends InspectOptions, TargetFlags {
  readonly trace?: true;
  readonly lenient?: true;
  readonly from?: number;
  readonly to?: number;
}

/** Adds the command to `program`. */
export function addReplayCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('replay'))
    .description('repeat the run of a seed or of a schedule file')
    .option('--trace', 'print every event')
    .option('--from <K>', 'print events from this one on', (text) =>
      parseInteger('--from', text, 0, 10_000_000),
    )
    .option('--to <K>', 'print events up to this one', (text) =>
      parseInteger('--to', text, 0, 10_000_000),
    )
    .option('--lenient', 'skip decisions of a file that no longer apply')
    .option('--inspect-at <K>', 'wait for a JavaScript debugger and stop before event K', (text) =>
      parseInteger('--inspect-at', text, 0, 10_000_000),
    )
    .option('--break-at-cause', 'the same, before the first step that went wrong')
    .option('--break-at-violation', 'the same, before the event that violates a property')
    .option('--break-on <predicate>', 'the same, before each event that the predicate matches')
    .addHelpText('after', REPLAY_HELP)
    .action(async (target: string, flags: ReplayFlags) => {
      finish(await replayTarget(terminal, target, flags));
    });
}

async function replayTarget(
  terminal: Terminal,
  target: string,
  flags: ReplayFlags,
): Promise<ExitCode> {
  const { trace, lenient, from, to } = flags;
  const window = traceWindow(trace === true, from, to);
  const labRun = await labRunOf('replay', target, flags);
  if (labRun !== null) return replayLabRun(terminal, labRun, window, flags);
  const drawn = drawnBy('replay', target, flags);
  if (drawn === null) {
    return replayFile(terminal, readWatched(target, flags), window, lenient === true, flags);
  }
  if (lenient === true) throw usage('--lenient', target, 'a file beside this option');
  return replaySeed(terminal, drawn.seed, drawn.scenario, drawn.peers, window, flags);
}
