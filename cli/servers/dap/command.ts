/** `raft-sim dap`: the debugger in an editor, by the Debug Adapter Protocol. */
import type { Command } from 'commander';
import { fillHelp } from '../../output/help.ts';

const HELP = fillHelp(`
An editor starts this command and talks to it on stdin and stdout. Its launch configuration names the run. docs/debugging.md
has the set-up for VS Code and Neovim.`);

/** Adds the command to `program`. */
export function addDapCommand(program: Command): void {
  program
    .command('dap')
    .description('serve the debugger to an editor (Debug Adapter Protocol)')
    .addHelpText('after', HELP)
    // Imported on demand, so that `--help` does not load the protocol library.
    .action(async () => (await import('./adapter.ts')).serve());
}
