/** `raft-sim diff`: where two runs part, be they two schedules or two versions of a peer. */
import type { Command } from 'commander';
import { exportNamed } from '../../../project/config/load-peer.ts';
import { loadRival } from '../../../project/config/under-test.ts';
import { printable } from '../../../lib/errors.ts';
import { align } from '../../../record/compare/align.ts';
import { Recording } from '../../../record/recording.ts';
import { filled } from '../../options/filled.ts';
import { openRun } from '../../options/open-run.ts';
import { usage } from '../../options/parse.ts';
import { isSeed, withTarget, type TargetFlags } from '../../options/target.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { diffLines } from './report.ts';

const HELP = filled(`
Name a second run, or another peer for the same run. Events are matched by what caused them, so neither time nor the order of
events at different servers makes a difference. Views, writes, messages, timers and answers are compared.

Exit codes
  0  the runs do not differ
  4  they differ`);

interface DiffFlags extends TargetFlags {
  readonly against?: string;
}

/** Adds the command to `program`. */
export function addDiffCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('diff'))
    .argument('[other]', 'the seed or file to compare it with')
    .description('find the first difference between two runs, or two peers')
    .option('--against <file>', 'run the same schedule on this peer; FILE#NAME for a named export')
    .addHelpText('after', HELP)
    .action(async (target: string, other: string | undefined, flags: DiffFlags) => {
      const [a, b] = await openBoth(target, other, flags);
      const alignment = align(a, b);
      const names = [target, other ?? `the same on ${flags.against}`] as const;
      for (const line of diffLines([a, b], names, alignment)) terminal.out(printable(line));
      finish(alignment.first < 0 ? ExitCode.Pass : ExitCode.Divergence);
    });
}

async function openBoth(
  target: string,
  other: string | undefined,
  flags: DiffFlags,
): Promise<[Recording, Recording]> {
  const { against, scenario: _scenario, strategy: _strategy, peers: _peers, ...rules } = flags;
  if ((other === undefined) === (against === undefined)) {
    throw usage('diff', other ?? target, 'either a second run or --against FILE');
  }
  // Beside a seed and a file, the options of a seed are the seed's.
  const hasSeed = isSeed(target) || isSeed(other ?? '');
  const open = async (name: string): Promise<Recording> =>
    (await openRun('diff', name, hasSeed && !isSeed(name) ? rules : flags)).recording;
  const first = await open(target);
  if (against === undefined) return [first, await open(other!)];
  if (!first.canResume) throw usage('--against', 'a run of the lab', 'a schedule file or a seed');
  return [first, new Recording(await loadRival(await exportNamed(against)), first.schedule)];
}
