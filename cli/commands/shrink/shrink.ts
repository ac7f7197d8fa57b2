/** The command `raft-sim shrink` and its options. */
import type { Command } from 'commander';
import { toSeed } from '../../../campaign/engine/seeds.ts';
import { shrinkFailure, type ShrinkReport } from '../../../campaign/failures/shrink-failure.ts';
import { printable } from '../../../lib/errors.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import { requireWritable, writeArtefactTo } from '../../../project/files/artefact.ts';
import { printMarkdown } from '../../../record/counterexample/print/markdown.ts';
import { printStory } from '../../../record/counterexample/print/text.ts';
import type { Story } from '../../../record/counterexample/story.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { ShrinkProgress } from '../../../search/shrink/shrink.ts';
import type { Failing } from '../../../search/shrink/trial.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { filled } from '../../options/filled.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { parseDuration, parseInteger } from '../../options/parse.ts';
import {
  drawnBy,
  readWatched,
  withTarget,
  type TargetFlags,
  type WatchedFile,
} from '../../options/target.ts';
import { printUnwatched } from '../../report/unwatched.ts';
import { nowMs } from '../../terminal/clock.ts';
import { commandLine } from '../../terminal/commands.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation, formatDuration, label, plural, shellQuote } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display } from '../../terminal/watch.ts';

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

/** `raft-sim shrink`: makes a failing schedule small and tells the story of what is left. */

/** Longer stories are in the trace of a replay. */
const MAX_LINES = 500;

export interface ShrinkOptions {
  readonly maxRuns: number;
  /** Wall-clock time after which no run begins; undefined: no limit. */
  readonly timeMs: number | undefined;
  /** Where the result goes; undefined: beside the file, or into `failures/`. */
  readonly output: string | undefined;
  /** Where the story goes as Markdown; undefined: nowhere. */
  readonly markdown: string | undefined;
  /** Whether to go on from what is in the output file, if it is there. */
  readonly resume: boolean;
}

/** Shrinks the schedule in a file. Returns the exit code; throws RaftSimError. */
export function shrinkFile(
  terminal: Terminal,
  { path, file, scenario }: WatchedFile,
  options: ShrinkOptions,
): Promise<ExitCode> {
  const output = options.output ?? path.replace(/(?:\.shrunk)?(?:\.json)?$/, '.shrunk.json');
  return run(terminal, scenario, file.schedule, path, { ...options, output });
}

/** Shrinks what `seed` draws. Returns the exit code; throws RaftSimError. */
export function shrinkSeed(
  terminal: Terminal,
  seed: bigint,
  scenario: Scenario,
  peers: number,
  options: ShrinkOptions,
): Promise<ExitCode> {
  const value = toSeed(seed);
  const schedule = { scenario: scenario.name, seed: value, ...scenario.draw(value, peers) };
  const output = options.output ?? `failures/${scenario.name}-${seed}.shrunk.json`;
  return run(terminal, scenario, schedule, `seed ${seed}`, { ...options, output });
}

async function run(
  terminal: Terminal,
  scenario: Scenario,
  schedule: Schedule,
  source: string,
  { maxRuns, timeMs, output, markdown, resume }: ShrinkOptions & { readonly output: string },
): Promise<ExitCode> {
  // Nobody chose the default, which nothing has looked at yet.
  requireWritable(output, '--output');
  if (markdown !== undefined) {
    const taken = [output, source];
    requireOther('--markdown', markdown, taken, 'another file than those of the schedules');
  }
  const display: Display<ShrinkProgress> = {
    share: ({ runs }) => runs / maxRuns,
    describe: ({ runs, pass, best }) =>
      `${plural(runs, 'run')}, ${pass}: ${plural(best.decisions.length, 'decision')} left`,
  };
  const startMs = nowMs();
  return underWatch(terminal, display, async (watch) => {
    const request = { scenario, schedule, source, output, maxRuns, timeMs, resume };
    const report = await shrinkFailure(request, watch);
    watch.pause();
    print(terminal, report, source, output, nowMs() - startMs);
    if (markdown !== undefined) {
      const text = markdownOf(report.story, commandLine(`replay ${shellQuote(output)}`));
      writeArtefactTo(markdown, text, '--markdown');
      terminal.out(`${label('Markdown')}${printable(markdown)}`);
    }
    return ExitCode.Pass;
  });
}

function print(
  terminal: Terminal,
  { result, recorded, story, interrupted, timeIsUp, isEarlier }: ShrinkReport,
  source: string,
  output: string,
  elapsedMs: number,
): void {
  const { first, eventsGiven, best, runs, isMinimal } = result;
  const { violation } = recorded.result;
  const out = (text: string): void => terminal.out(text);
  const row = (name: string, text: string): void => wrapRow(label(name), text).forEach(out);
  out('');
  out(
    `${terminal.style('red', `VIOLATION of ${violation?.property ?? '?'}`)}, shrunk from ${printable(source)}`,
  );
  row('Before', `${plural(eventsGiven, 'event')}; as decisions: ${sizeOf(first)}`);
  row('After', sizeOf(best));
  if (isEarlier) {
    row('Kept', 'the result of an earlier shrink, which is smaller; --resume continues from it');
  }
  const minimal = isMinimal
    ? 'leaving out any one decision loses the violation'
    : `not finished${interrupted ? '' : timeIsUp ? ': raise --time' : ': raise --runs'}; a smaller result may exist`;
  printUnwatched(terminal, recorded.result.unwatched);
  row('Search', `${plural(runs, 'run')} in ${formatDuration(elapsedMs)}; ${minimal}`);
  out('');
  for (const line of storyLines(terminal, story)) out(line === '' ? '' : `  ${line}`);
  out('');
  out(`${label('Replay')}${terminal.style('cyan', commandLine(`replay ${shellQuote(output)}`))}`);
}

/** For a comment on a pull request: the story, and the same as a diagram. */
function markdownOf(story: Story, replay: string): string {
  return [
    `## ${story.header.violation?.property ?? 'Nothing'} is broken`,
    '',
    ...printMarkdown(story),
    '',
    `Replay: \`${replay}\``,
    '',
  ].join('\n');
}

/** The story in the colours of the terminal; of a long one, the end. */
function storyLines(terminal: Terminal, story: Story): string[] {
  const colours = { broken: 'red', reference: 'yellow', lost: 'cyan', faint: 'dim' } as const;
  const lines = printStory(story, (part, text) => terminal.style(colours[part], text));
  if (lines.length <= MAX_LINES) return lines;
  const left = lines.length - MAX_LINES;
  return [`(${left} lines before; --markdown FILE writes all)`, ...lines.slice(-MAX_LINES)];
}

function sizeOf({ decisions, schedule }: Failing): string {
  const crashes = decisions.filter((each) => each.do === 'crash').length;
  return [
    plural(decisions.length, 'decision'),
    plural(schedule.config.peers, 'server'),
    plural(crashes, 'crash').replace('crashs', 'crashes'),
  ].join(', ');
}
