/** Reads commands for the stepper, line by line, from a person or from a pipe. */
import { createInterface, type Interface } from 'node:readline';
import type { PeerMessage } from '../../../contract/peer.ts';
import type { Stepper } from '../../../debugger/stepper/stepper.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { printError } from '../../terminal/print-error.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { keepHistory, MOST_LINES, readHistory } from './history.ts';

/** Where commands come from. */
export interface StepInput {
  readonly stream: NodeJS.ReadableStream;
  /** Where a person sees the prompt, and what they type; null: commands come from a pipe. */
  readonly screen: NodeJS.WritableStream | null;
  /** The file that keeps what a person typed for the next session; null: none. */
  readonly history?: string | null;
}

/** Carries out commands until `input` ends or says so. Returns the exit code: that of the first mistake from a pipe. */
export async function converse(
  terminal: Terminal,
  stepper: Stepper<unknown, PeerMessage>,
  { stream, screen, history = null }: StepInput,
): Promise<ExitCode> {
  const reader = createInterface({
    input: stream,
    ...(screen === null ? {} : { output: screen }),
    terminal: screen !== null,
    ...(screen === null || history === null ? {} : { history: readHistory(history) }),
    historySize: MOST_LINES,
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
    if (screen === null) return await obey(terminal, stepper, reader);
    await answer(terminal, stepper, reader, history);
    return interrupted ? ExitCode.Interrupted : ExitCode.Pass;
  } finally {
    reader.close();
  }
}

/** A person's commands: an empty line repeats the last move. */
async function answer(
  terminal: Terminal,
  stepper: Stepper<unknown, PeerMessage>,
  reader: Interface,
  history: string | null,
): Promise<void> {
  let last = '';
  const ask = (): void => {
    reader.setPrompt(stepper.prompt);
    reader.prompt();
  };
  ask();
  for await (const line of reader) {
    const text = line.trim() === '' ? last : line;
    // At once: most sessions end with their window.
    if (history !== null && line.trim() !== '') keepHistory(history, line.trim());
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

/** A script's commands. One that is wrong is told, and the others are carried out: they may have taken long to get there. */
async function obey(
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
      const found = printError(terminal, inLine(error, number));
      if (code === ExitCode.Pass) code = found;
    }
    if (stepper.ended) break;
  }
  return code;
}

/** The same error, which says in which line of the input it is. */
function inLine(error: RaftSimError, line: number): RaftSimError {
  const { code, source, path, found, expected, hint } = error;
  return new RaftSimError(code, { source: `line ${line}: ${source}`, path, found, expected, hint });
}
