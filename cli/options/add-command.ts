import type { Command } from 'commander';
import type { ExitCode } from '../output/exit-codes.ts';
import type { Terminal } from '../output/terminal.ts';

/** Adds one command to `program`. Its action passes the exit code to `finish`. */
export type AddCommand = (
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
) => void;
