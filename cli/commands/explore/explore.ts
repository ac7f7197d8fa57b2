/** `raft-sim explore`: writes a run as one HTML file to look at. */
import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import { requireWritableDirectory, writeArtefactTo } from '../../../project/files/artefact.ts';
import { failureFileName } from '../../../campaign/failures/failure.ts';
import { recordRun, type RecordedRun } from '../../../project/files/recorded-run.ts';
import { partingIn, unrepeated } from '../../../campaign/failures/nondeterminism.ts';
import type { OpenedLabRun } from '../../../campaign/kinds/lab/open.ts';
import { compare, requireApplicable, type Comparison } from '../../../campaign/failures/replay.ts';
import { Recording } from '../../../record/recording.ts';
import { MOST_EVENTS, runPage } from '../../../explorer/run-page.ts';
import type { Peer } from '../../../contract/peer.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import type { ScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { commandsOfRun, fileTarget, ruleOptions, seedTarget } from '../../terminal/commands.ts';
import { grouped, invocation, label, plural } from '../../terminal/format.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { labRunOf } from '../../options/lab-run.ts';
import { usage } from '../../options/parse.ts';
import { choiceOf } from '../../options/rules.ts';
import { describeComparison } from '../replay/replay.ts';
import { drawnBy, readWatched, runOf, withTarget, type TargetFlags } from '../../options/target.ts';
import { printUnwatched } from '../../report/unwatched.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { codeUnderTest } from '../../report/page-code.ts';
import { engineScript } from '../../../explorer/code/engine-script.ts';
import { timedFrom } from '../../../explorer/payload.ts';
import { requireViolation } from '../../options/open-run.ts';
import { filled } from '../../options/filled.ts';

const EXPLORE_HELP = filled(`
The page holds the whole run: every event, every message with its fate, every server at every position, the changes of each
event, and causality (happens-before). It needs neither a server nor a network, and can be kept as an artefact of
continuous integration. It also holds the code of a pure or WebAssembly peer, and of the configuration file: so it
replays the run as it opens, and runs branches of it. With --no-code it holds the recording only.

By default it is written to the current directory, as explore-PROPERTY-HASH.html if the run violates a property, otherwise
as run-SEED.html. As with 'replay', the run of a file must match what the file recorded. The exit code is 0 if the page was
written, whatever the outcome of the run.

Examples
  ${invocation()} explore 2 --scenario canary
  ${invocation()} explore failures/FILE.json -o failure.html`);

interface ExploreFlags extends TargetFlags {
  readonly output?: string;
  readonly lenient?: true;
  readonly atCause?: true;
  readonly atViolation?: true;
  readonly code: boolean;
}

/** Adds the command to `program`. */
export function addExploreCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('explore'))
    .description('write a run as one HTML page')
    .option(
      '-o, --output <file>',
      'file to write (default: a descriptive name in the current directory)',
      outputFile('--output'),
    )
    .option('--lenient', 'skip decisions of a file that no longer apply')
    .option('--at-cause', 'open at the event that caused the violation (the default)')
    .addOption(
      new Option('--at-violation', 'open at the event in which it was detected').conflicts(
        'atCause',
      ),
    )
    .option('--no-code', "leave the peer's code out of the page, which then cannot branch")
    .addHelpText('after', EXPLORE_HELP)
    .action(async (target: string, flags: ExploreFlags) => {
      finish(await explore(terminal, target, flags));
    });
}

/** What is explored. */
interface Target {
  readonly recording: Recording;
  /** Other commands that open it. */
  readonly commands: ReturnType<typeof commandsOfRun>;
  readonly defaultOutput: string;
  /** What was recorded of it before; null: it is no file. */
  readonly file: { readonly file: ScheduleFile; readonly comparison: Comparison } | null;
}

/** Writes the page. Returns the exit code; throws RaftSimError on a bad target, and if the page cannot be written. */
async function explore(terminal: Terminal, target: string, flags: ExploreFlags): Promise<ExitCode> {
  const { output, lenient } = flags;
  if (output === undefined) requireWritableDirectory('.', '--output');
  else requireOther('--output', output, [target], 'another file than that of the schedule');
  const labRun = await labRunOf('explore', target, flags);
  const { recording, commands, defaultOutput, file } =
    labRun === null ? recordTarget(target, flags, lenient === true) : labTarget(labRun);
  const code = flags.code ? codeUnderTest() : undefined;
  requireViolation(recording, flags);
  const opensAt = flags.atViolation ? 'detection' : 'cause';
  const html = await runPage(recording, { commands, code, opensAt });
  const path = output ?? defaultOutput;
  writeArtefactTo(path, html, '--output');
  const line = (title: string, text: string): void => terminal.out(`${label(title)}${text}`);
  terminal.out(terminal.style('bold', titleOf(recording)));
  if (recording.violation !== null) line('Broken', printable(recording.violation.message));
  line('Events', sizeOf(recording));
  printUnwatched(terminal, recording.result.unwatched);
  const skipped = recording.result.inapplicable.length;
  if (skipped > 0) {
    line('Skipped', `${plural(skipped, 'decision')}, which could not be carried out`);
  }
  if (file !== null && file.comparison.kind !== 'same') {
    describeComparison(file.comparison, file.file).forEach((words, i) => {
      line(i === 0 ? 'File' : '', words);
    });
  }
  line('Page', `${printable(path)}, ${grouped(Math.ceil(Buffer.byteLength(html) / 1_000))} kB`);
  const engine = await engineScript(recording, code);
  line(
    'What if',
    'why' in engine
      ? `recording only. ${printable(engine.why)}`
      : "the page holds the peer's code, to run branches",
  );
  line('Open', `${openCommand()} ${fileTarget(resolve(path))}`);
  line('', 'or drop the file on a browser: it needs no network and no server');
  return ExitCode.Pass;
}

function sizeOf(recording: Recording): string {
  const { length, messages, result } = recording;
  const counts = `${grouped(length)}, ${plural(messages.length, 'message')}`;
  return timedFrom(recording) === length
    ? counts
    : `${counts}, ${formatMicros(result.simulatedUs)} of cluster time`;
}

function recordTarget(target: string, flags: TargetFlags, lenient: boolean): Target {
  const drawn = drawnBy('explore', target, flags);
  if (drawn !== null) {
    if (lenient) throw usage('--lenient', target, 'a file beside this option');
    const { scenario, schedule, source } = runOf('explore', target, flags);
    const { recording } = record(scenario.peer, schedule, source);
    return {
      recording,
      commands: commandsOfRun(seedTarget(drawn.seed, scenario.name, schedule.config)),
      defaultOutput: pageName(recording, `run-${drawn.seed}.html`),
      file: null,
    };
  }
  const { file, scenario } = readWatched(target, flags);
  const { recording, first } = record(scenario.peer, file.schedule, target);
  if (!lenient) requireApplicable(first.result, target);
  return {
    recording,
    commands: commandsOfRun(`${fileTarget(target)}${ruleOptions(choiceOf(flags))}`, lenient),
    defaultOutput: pageName(recording, `run-${first.result.hash}.html`),
    file: { file, comparison: compare(file, first, target) },
  };
}

function labTarget({ path, file, recording, comparison }: OpenedLabRun): Target {
  const { schedule, length, result } = recording;
  if (length > MOST_EVENTS) throw tooLong(path, length);
  return {
    recording,
    commands: commandsOfRun(fileTarget(path)).filter(({ label: name }) => name !== 'Inspect'),
    defaultOutput: pageName(recording, `run-${result.hash}.html`),
    file: { file: { ...file, schedule }, comparison },
  };
}

function tooLong(source: string, events: number): RaftSimError {
  return new RaftSimError('E_TOO_LARGE', {
    source,
    found: `a run of ${grouped(events)} events`,
    expected: `at most ${grouped(MOST_EVENTS)} for a page`,
    hint: `${invocation()} replay with --from and --to prints part of it.`,
  });
}

/**
 * Runs the schedule, and once more with all of it kept. Throws RaftSimError E_TOO_LARGE if that would be more than memory
 * holds, E_NONDETERMINISM if the runs differ.
 */
function record(
  peer: Peer,
  schedule: Schedule,
  source: string,
): { readonly recording: Recording; readonly first: RecordedRun } {
  const first = recordRun(peer, schedule);
  const { events, hash } = first.result;
  if (events > MOST_EVENTS) throw tooLong(source, events);
  const recording = new Recording(peer, schedule);
  if (recording.result.hash === hash) return { recording, first };
  throw unrepeated({
    source,
    first: `hash ${hash}`,
    second: `hash ${recording.result.hash}`,
    parting: partingIn(peer, schedule),
  });
}

/** `explore-election-safety-0123456789abcdef.html`, or `otherwise` if nothing broke. */
function pageName({ violation, result }: Recording, otherwise: string): string {
  if (violation === null) return otherwise;
  return `explore-${failureFileName(violation.property, result.hash, 'html')}`;
}

function titleOf({ violation, result, schedule, size }: Recording): string {
  const what =
    violation !== null
      ? `VIOLATION of ${violation.property} (${violation.kind})`
      : result.verdict === 'limit'
        ? `UNKNOWN: a limit was reached (${printable(result.limit?.message ?? '')})`
        : 'No property was violated';
  return `${what}: scenario ${printable(schedule.scenario)}, ${plural(size, 'server')}`;
}

/** What opens a file in the browser here. */
function openCommand(): string {
  if (process.platform === 'darwin') return 'open';
  return process.platform === 'win32' ? 'start' : 'xdg-open';
}
