/** Prints the error that ended the program and returns its exit code. */
import { CommanderError } from 'commander';
import { printableLines, RaftSimError } from '../../lib/errors.ts';
import { ExitCode, exitCodeFor } from './exit-codes.ts';
import type { Terminal } from './terminal.ts';

export function printError(terminal: Terminal, error: unknown): ExitCode {
  if (error instanceof CommanderError) {
    // Commander has already printed its message. It also throws after --help and --version.
    return error.exitCode === 0 ? ExitCode.Pass : ExitCode.Usage;
  }
  const name = terminal.styleErr('red', 'raft-sim:');
  if (error instanceof RaftSimError) {
    terminal.err(`${name} ${error.code}: ${error.message}`);
    if (error.hint !== '') terminal.err(`  ${error.hint}`);
    return exitCodeFor(error);
  }
  terminal.err(
    `${name} internal error. This is a bug in raft-sim; please report it with the lines below.`,
  );
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  terminal.err(printableLines(text));
  return ExitCode.Internal;
}
