/** `raft-sim shrink`: reduces a failing schedule and prints the resulting counterexample. */
import { catchUserError } from '../../../campaign/engine/errors.ts';
import {
  shrinkFailure,
  Unexplained,
  type ShrinkOutcome,
  type ShrinkStatus,
} from '../../../campaign/failures/rerun.ts';
import { Abandoned } from '../../../campaign/watchdog/watchdog.ts';
import { printable, RaftSimError, resultOr } from '../../../lib/errors.ts';
import { inlineCode, markdownText } from '../../../lib/node/markdown.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import { describePeer } from '../../../project/config/under-test.ts';
import { readSchedule } from '../../../project/files/read-schedule.ts';
import {
  isReplaceable,
  requireWritable,
  writeArtefactTo,
} from '../../../project/files/artefact.ts';
import { recordRun } from '../../../project/files/recorded-run.ts';
import { printMarkdown } from '../../../record/counterexample/print.ts';
import type { CounterexampleTrace } from '../../../record/counterexample/counterexample.ts';
import type { Failing } from '../../../search/shrink/trial.ts';
import { printRows } from '../../output/report.ts';
import { describeBest } from '../fuzz/failure.ts';
import { fillHelp } from '../../output/help.ts';
import { acceptStatus, checkRun, resolveRun, toRunnable } from '../../options/open-run.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { parseDuration, parseInteger } from '../../options/parse.ts';
import { withTarget, type TargetFlags } from '../../options/target.ts';
import { printDisabled, printInFull, printOtherCheck } from '../../output/violation.ts';
import { printViolation } from '../../output/print-violation.ts';
import { nowMs } from '../../output/progress.ts';
import { commandLine } from '../../output/command-lines.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { invocation, formatDuration, label, plural, shellQuote } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import { withProgress, type Display } from '../../output/watch.ts';
import type { AddCommand } from '../../options/add-command.ts';

const SHRINK_HELP = fillHelp(`
Converts the run to a list of decisions and removes what it can: decisions, kinds of decisions, servers, and disk and service
delays. It also reenacts the run with fewer leaders, servers and options. It then searches nearby orders for a shorter one, until it finds no more. The result violates the same invariant in the same way, and has the same diagnosis. The
output file always holds the best result so far: Ctrl-C keeps it, and --resume continues from it. At the end it prints the
counterexample and marks the necessary steps.

Examples
  ${invocation()} shrink failures/FILE.json
  ${invocation()} shrink 2 --scenario canary --markdown bug.md
  ${invocation()} shrink 2 --scenario canary --runs 100000 --resume`);

/** The search usually stalls, and ends, long before this. */
const DEFAULT_SHRINK_RUNS = 20_000;

interface ShrinkFlags extends TargetFlags {
  readonly runs: number;
  readonly time?: number;
  readonly output?: string;
  readonly markdown?: string;
  readonly resume?: true;
}

export const addShrinkCommand: AddCommand = (program, terminal, finish) => {
  withTarget(program.command('shrink'))
    .description('reduce a failure to a short counterexample')
    .option(
      '--runs <N>',
      'at most this many runs',
      (text) => parseInteger('--runs', text, 1, 10_000_000),
      DEFAULT_SHRINK_RUNS,
    )
    .option('--time <duration>', 'start no new runs after this long', parseDuration)
    .option(
      '-o, --output <file>',
      'file for the result (default: next to the input, or in failures/)',
      outputFile('--output'),
    )
    .option(
      '--markdown <file>',
      'also write the counterexample as Markdown, with a diagram',
      outputFile('--markdown'),
    )
    .option('--resume', 'continue from the result of an earlier shrink, if there is one')
    .addHelpText('after', SHRINK_HELP)
    .action(async (target: string, flags: ShrinkFlags) => {
      finish(await shrinkTarget(terminal, target, flags));
    });
};

/** Of a longer counterexample, steps in the middle are omitted. `--markdown` writes all. */
const MAX_STEPS = 150;

async function shrinkTarget(
  terminal: Terminal,
  target: string,
  flags: ShrinkFlags,
): Promise<ExitCode> {
  const { runs: maxRuns, time: timeMs, markdown, resume = false } = flags;
  const resolved = resolveRun(target, { ...flags, command: 'shrink' });
  const { source } = resolved;
  const { scenario, schedule } = toRunnable(resolved);
  const output =
    flags.output ??
    (resolved.kind === 'seed'
      ? `failures/${scenario.name}-${resolved.seed}.shrunk.json`
      : source.replace(/(?:\.shrunk)?(?:\.jsonl?)?$/, '.shrunk.json'));
  // The option's parser has checked an explicit path, but not the default.
  requireWritable(output, '--output');
  if (markdown !== undefined) {
    const taken = [output, source];
    requireOther('--markdown', markdown, taken, 'another file than those of the schedules');
  }
  const original = recordRun(scenario.peer, schedule);
  if (resolved.kind !== 'seed') {
    for (const note of acceptStatus(resolved, checkRun(resolved, original))) terminal.out(note);
  }
  const display: Display<ShrinkStatus> = {
    share: ({ runs }) => Math.min(1, runs / maxRuns),
    describe: ({ runs, decisions }) =>
      runs === 0
        ? 'converting the run to decisions'
        : `${plural(runs, 'run')}: ${plural(decisions, 'decision')} left`,
  };
  const startMs = nowMs();
  return withProgress(terminal, display, async (watch) => {
    const subject = { scenario, source, events: original.result.events };
    const request = { schedule, output, runs: maxRuns, timeMs, resume };
    const { violation } = original.result;
    if (violation !== null) {
      const title = terminal.style('red', `VIOLATION of ${violation.property}`);
      terminal.out('');
      terminal.out(`${title} in ${printable(source)}`);
    }
    const report = await catchUserError(shrinkFailure(subject, request, watch));
    watch.pause();
    if (violation !== null) {
      if (report instanceof RaftSimError) printViolation(terminal, violation, { hasRule: false });
      else {
        printOtherCheck(terminal, violation, report.story.header.violation?.property);
        printInFull(terminal, report.story, MAX_STEPS);
      }
      printRows(terminal, [['Peer', describePeer(scenario.peer)]]);
    }
    const replay = commandLine(`replay ${output === '-' ? 'FILE' : shellQuote(output)}`);
    if (report instanceof Abandoned) {
      terminal.out(`${label('Not shrunk')}interrupted before any shorter schedule was found`);
      return ExitCode.Limit;
    }
    if (report instanceof Unexplained) {
      writeBest(output, report);
      terminal.out(`${label('Stopped')}${printable(report.found)}`);
      terminal.out(`${label('Best')}${describeBest(report)}`);
      terminal.out(`${label('Replay')}${terminal.style('cyan', replay)}`);
      return ExitCode.Limit;
    }
    if (report instanceof RaftSimError) throw report;
    print(terminal, report, nowMs() - startMs, watch.interrupt.aborted);
    terminal.out(`${label('Replay')}${terminal.style('cyan', replay)}`);
    if (markdown !== undefined) {
      const text = toMarkdown(report.story, replay);
      writeArtefactTo(markdown, text, '--markdown');
      terminal.out(`${label('Markdown')}${printable(markdown)}`);
    }
    return ExitCode.Pass;
  });
}

/** Writes the schedule, unless the file holds one of an earlier shrink that is no longer. */
function writeBest(output: string, { decisions, text }: Unexplained): void {
  if (decisions < decisionsIn(output)) writeArtefactTo(output, text, '--output');
}

function decisionsIn(path: string): number {
  return resultOr(Infinity, () => {
    if (!isReplaceable(path)) return Infinity;
    return readSchedule(path).file.schedule.decisions?.length ?? Infinity;
  });
}

function print(
  terminal: Terminal,
  { result, recorded, obstacle, timeIsUp, isEarlier }: ShrinkOutcome,
  elapsedMs: number,
  interrupted: boolean,
): void {
  const { first, eventsGiven, best, runs, isMinimal } = result;
  const out = (text: string): void => terminal.out(text);
  const row = (name: string, text: string): void => wrapRow(label(name), text).forEach(out);
  row('Before', `${plural(eventsGiven, 'event')}; as decisions: ${describeSize(first)}`);
  row('After', describeSize(best));
  if (isEarlier) {
    row('Kept', 'the result of an earlier shrink, which is smaller; --resume continues from it');
  }
  const minimal = isMinimal
    ? 'leaving out any one decision loses the violation'
    : `not finished${interrupted || obstacle !== null ? '' : timeIsUp ? ': raise --time' : ': raise --runs'}; a smaller result may exist`;
  printDisabled(terminal, recorded.result.unwatched);
  row('Search', `${plural(runs, 'run')} in ${formatDuration(elapsedMs)}; ${minimal}`);
  if (obstacle !== null) row('Stopped', `shrinking ended early: ${printable(obstacle)}`);
}

/** The counterexample as text and as a diagram, for a pull request comment. */
export function toMarkdown(story: CounterexampleTrace, replay: string): string {
  return [
    `## ${markdownText(story.header.violation?.property ?? 'Nothing')} is broken`,
    '',
    ...printMarkdown(story),
    '',
    `Replay: ${inlineCode(replay)}`,
    '',
  ].join('\n');
}

function describeSize({ decisions, schedule }: Failing): string {
  const crashes = decisions.filter((each) => each.do === 'crash').length;
  return [
    plural(decisions.length, 'decision'),
    plural(schedule.config.peers, 'server'),
    plural(crashes, 'crash').replace('crashs', 'crashes'),
  ].join(', ');
}
