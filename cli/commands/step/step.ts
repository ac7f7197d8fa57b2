/** `raft-sim step`: the interactive stepper. It reads commands from a terminal or a pipe. */
import { createInterface, type Interface } from 'node:readline';
import { Option } from 'commander';
import type { Peer, PeerMessage } from '../../../contract/peer.ts';
import { Session } from '../../../debugger/session.ts';
import type { StepperIo } from '../../../debugger/stepper/command.ts';
import { Stepper } from '../../../debugger/stepper/stepper.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { wrapBelow } from '../../../lib/wrap.ts';
import { describePeer } from '../../../project/config/under-test.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import type { Recording } from '../../../record/recording.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { fillHelp } from '../../output/help.ts';
import { openRun, requirePosition, requireViolation } from '../../options/open-run.ts';
import { parseInteger } from '../../options/parse.ts';
import { withTarget, type TargetFlags } from '../../options/target.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { invocation } from '../../output/format.ts';
import { printError } from '../../output/errors.ts';
import { printRows } from '../../output/report.ts';
import { streamWidth, type Terminal } from '../../output/terminal.ts';
import { historyFile, appendHistory, MAX_HISTORY_LINES, readHistory } from './history.ts';
import { stepperFiles } from './io.ts';
import type { AddCommand } from '../../options/add-command.ts';

const STEP_HELP = fillHelp(`
Records the run, then reads commands; 'help' lists them. The prompt names the next event. Going back is as cheap as going
forwards. What-if commands (drop, pick, crash, ...) create branches: the run itself never changes, and 'save' writes a branch as a schedule file.

In a terminal, Tab completes, the history includes earlier sessions, and an empty line repeats the last command. From a
pipe, commands run line by line. Errors go to stderr, and the first one sets the exit code.

Examples
  ${invocation()} step failures/FILE.json --at-cause
  printf 'v\\nd\\nwhy n1.term\\n' | ${invocation()} step 3 --scenario bug-double-vote`);

interface StepFlags extends TargetFlags {
  readonly at?: number;
  readonly atCause?: true;
  readonly atViolation?: true;
}

export const addStepCommand: AddCommand = (program, terminal, finish) => {
  withTarget(program.command('step'))
    .description('step through a run: forwards, backwards, and what-if')
    .option('--at <K>', 'start just before event #K', (text) =>
      parseInteger('--at', text, 0, 10_000_000),
    )
    .addOption(
      new Option('--at-cause', 'start just before the first step that went wrong').conflicts([
        'at',
        'atViolation',
      ]),
    )
    .option('--at-violation', 'start just before the event that violates an invariant')
    .addHelpText('after', STEP_HELP)
    .action(async (target: string, flags: StepFlags) => {
      const { recording, notes } = await openRun(target, { ...flags, command: 'step' });
      const { peer, schedule } = recording;
      const width = streamWidth(process.stdout);
      const { at, atCause = false, atViolation = false } = flags;
      const options = { at, atCause, atViolation, width, recording, notes };
      const input = process.stdin.isTTY
        ? { screen: process.stdout, history: historyFile(process.env) }
        : { screen: null };
      printRows(terminal, [['Peer', describePeer(peer)]]);
      finish(await step(terminal, peer, schedule, options, { stream: process.stdin, ...input }));
    });
};

export interface StepOptions {
  /** The event to start before. */
  readonly at?: number | undefined;
  /** Whether to start just before the event that violates an invariant. */
  readonly atViolation: boolean;
  /** Whether to start just before the cause of the violation. */
  readonly atCause?: boolean;
  /** The line width in columns. Default: unlimited. */
  readonly width?: number | undefined;
  /** Rows to print first, which say that the file is stale. */
  readonly notes?: readonly string[];
  /** The run, if it has been recorded already. */
  readonly recording?: Recording;
}

/**
 * Steps through a run until `input` ends or quits. Throws RaftSimError E_USAGE if the start is
 * outside the run.
 */
export async function step(
  terminal: Terminal,
  peer: Peer,
  schedule: Schedule,
  options: StepOptions,
  input: StepInput,
): Promise<ExitCode> {
  const session = new Session(peer, schedule, options.recording);
  goTo(session, options);
  const stepper = new Stepper(session, createIo(terminal, options.width ?? Infinity));
  for (const note of options.notes ?? []) terminal.out(terminal.style('yellow', note));
  stepper.begin();
  return readCommands(terminal, stepper, input);
}

function goTo(session: Session, options: StepOptions): void {
  const { at, atCause = false, atViolation, notes = [] } = options;
  const { recording } = session;
  if (at !== undefined) {
    requirePosition('--at', at, recording);
    session.seek(at);
  }
  requireViolation({ recording, notes }, { atCause, atViolation });
  if (recording.violation === null) return;
  if (atCause) session.seek(conflictOf(recording)!.cause);
  if (atViolation) session.toViolation();
}

function createIo(terminal: Terminal, width: number): StepperIo {
  return {
    out(line, style): void {
      const safe = printable(line);
      // Continuation lines are indented further than the first line.
      const indent = safe.search(/\S|$/) + 4;
      for (const each of wrapBelow(safe, indent, width)) {
        terminal.out(style === undefined ? each : terminal.style(style, each));
      }
    },
    outCode: (source, values) =>
      terminal.out(printable(source) + terminal.style('cyan', printable(values))),
    ...stepperFiles(),
    width,
  };
}

/** Where commands come from. */
export interface StepInput {
  readonly stream: NodeJS.ReadableStream;
  /** The terminal that shows the prompt, or null if commands come from a pipe. */
  readonly screen: NodeJS.WritableStream | null;
  /** The history file, or null for none. */
  readonly history?: string | null;
}

/** Runs commands until `input` ends or quits. For a pipe, the first error sets the exit code. */
export async function readCommands(
  terminal: Terminal,
  stepper: Stepper<unknown, PeerMessage>,
  { stream, screen, history = null }: StepInput,
): Promise<ExitCode> {
  const reader = createInterface({
    input: stream,
    ...(screen === null ? {} : { output: screen }),
    terminal: screen !== null,
    ...(screen === null || history === null ? {} : { history: readHistory(history) }),
    historySize: MAX_HISTORY_LINES,
    removeHistoryDuplicates: true,
    completer: (line: string) => stepper.complete(line),
  });
  let interrupted = false;
  reader.on('SIGINT', () => {
    interrupted = true;
    terminal.out('');
    reader.close();
  });
  try {
    if (screen === null) return await runScript(terminal, stepper, reader);
    await runInteractive(terminal, stepper, reader, history);
    return interrupted ? ExitCode.Interrupted : ExitCode.Pass;
  } finally {
    reader.close();
  }
}

/** Runs commands from a terminal. An empty line repeats the last command. */
async function runInteractive(
  terminal: Terminal,
  stepper: Stepper<unknown, PeerMessage>,
  reader: Interface,
  history: string | null,
): Promise<void> {
  let last = '';
  // The input may end while some of its lines still wait.
  let isClosed = false;
  reader.once('close', () => (isClosed = true));
  const ask = (): void => {
    if (isClosed) return;
    reader.setPrompt(stepper.prompt);
    reader.prompt();
  };
  ask();
  for await (const line of reader) {
    const text = line.trim() === '' ? last : line;
    // Save it now, because most sessions end by closing the window.
    if (history !== null && line.trim() !== '') appendHistory(history, line.trim());
    try {
      stepper.execute(text);
      last = text;
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      terminal.out(terminal.style('red', error.message));
      if (error.hint !== '') terminal.out(`  ${error.hint}`);
    }
    if (stepper.ended) return;
    ask();
  }
}

/** Runs commands from a pipe. An error does not stop it, because getting there may be slow. */
async function runScript(
  terminal: Terminal,
  stepper: Stepper<unknown, PeerMessage>,
  reader: Interface,
): Promise<ExitCode> {
  let code: ExitCode = ExitCode.Pass;
  let number = 0;
  for await (const line of reader) {
    number++;
    const text = line.trim();
    if (text !== '') terminal.out(terminal.style('dim', `${stepper.prompt}${printable(text)}`));
    try {
      stepper.execute(text);
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      const found = printError(terminal, withLineNumber(error, number));
      if (code === ExitCode.Pass) code = found;
    }
    if (stepper.ended) break;
  }
  return code;
}

/** Prefixes an error with its line number in the input. */
function withLineNumber(error: RaftSimError, line: number): RaftSimError {
  const { code, path, found, expected, hint } = error;
  const source = `line ${line}: ${error.source}`;
  const message = `line ${line}: ${error.message}`;
  return new RaftSimError(code, { source, path, found, expected, message, hint });
}
