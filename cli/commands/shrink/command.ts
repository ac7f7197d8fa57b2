/** The command `raft-sim shrink` and its options. */
import type { Command } from 'commander';
import { outputFile } from '../../options/output.ts';
import { parseDuration, parseInteger } from '../../options/parse.ts';
import { drawnBy, readWatched, withTarget, type TargetFlags } from '../../options/target.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { shrinkFile, shrinkSeed } from './shrink.ts';
import { filled } from '../../options/filled.ts';
import { invocation } from '../../terminal/format.ts';

const SHRINK_HELP = filled(`
Converts the run to decisions: what happens, in which order. Removes what it can: decisions, kinds of decisions, servers,
delays of disks and services; then searches around the result for other orders that need fewer. Every candidate must break
the same property in the same way. The best result so far is always in the file: Ctrl-C keeps it, --resume continues from
it. Finally it tells the story of the result, and which steps are necessary.

Examples
  ${invocation()} shrink failures/FILE.json
  ${invocation()} shrink 2 --scenario canary --markdown story.md
  ${invocation()} shrink 2 --scenario canary --runs 10000 --resume`);

const DEFAULT_SHRINK_RUNS = 2_500;

interface ShrinkFlags extends TargetFlags {
  readonly runs: number;
  readonly time?: number;
  readonly output?: string;
  readonly markdown?: string;
  readonly resume?: true;
}

/** Adds the command to `program`. */
export function addShrinkCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('shrink'))
    .description('make a failing schedule small')
    .option(
      '--runs <N>',
      'at most this many runs',
      (text) => parseInteger('--runs', text, 1, 10_000_000),
      DEFAULT_SHRINK_RUNS,
    )
    .option('--time <duration>', 'start no new runs after this long', parseDuration)
    .option(
      '--output <file>',
      'file for the result (default: beside the input, or in failures/)',
      outputFile('--output'),
    )
    .option(
      '--markdown <file>',
      'also write the story to this file, with a Mermaid diagram',
      outputFile('--markdown'),
    )
    .option('--resume', 'continue from the result of an earlier shrink, if there is one')
    .addHelpText('after', SHRINK_HELP)
    .action(async (target: string, flags: ShrinkFlags) => {
      finish(await shrinkTarget(terminal, target, flags));
    });
}

function shrinkTarget(terminal: Terminal, target: string, flags: ShrinkFlags): Promise<ExitCode> {
  const { runs, time, output, markdown, resume } = flags;
  const options = {
    maxRuns: runs,
    timeMs: time,
    output,
    markdown,
    resume: resume === true,
  };
  const drawn = drawnBy('shrink', target, flags);
  return drawn === null
    ? shrinkFile(terminal, readWatched(target, flags), options)
    : shrinkSeed(terminal, drawn.seed, drawn.scenario, drawn.peers, options);
}
