/** `raft-sim shrink`: makes a failing schedule small and tells the story of what is left. */
import { requireWritable, writeArtefactTo } from '../../../project/files/artefact.ts';
import { shrinkFailure, type ShrinkReport } from '../../../campaign/failures/shrink-failure.ts';
import { toSeed } from '../../../campaign/engine/seeds.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { printable } from '../../../lib/errors.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import type { ShrinkProgress } from '../../../search/shrink/shrink.ts';
import type { Failing } from '../../../search/shrink/trial.ts';
import { printMarkdown } from '../../../record/counterexample/print/markdown.ts';
import { printStory } from '../../../record/counterexample/print/text.ts';
import type { Story } from '../../../record/counterexample/story.ts';
import { nowMs } from '../../terminal/clock.ts';
import { formatDuration, label, plural, shellQuote } from '../../terminal/format.ts';
import { requireOther } from '../../options/output.ts';
import type { WatchedFile } from '../../options/target.ts';
import { printUnwatched } from '../../report/unwatched.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display } from '../../terminal/watch.ts';
import { commandLine } from '../../terminal/commands.ts';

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
