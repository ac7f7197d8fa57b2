/** Lets tests inspect the command line instead of running it. */
import type { Command } from 'commander';
import { loadCommands } from './commands.ts';
import { createTerminal } from './output/terminal.ts';
import { assembleProgram } from './program.ts';

export async function createProgram(): Promise<Command> {
  return assembleProgram(createTerminal(), await loadCommands(), () => {});
}
