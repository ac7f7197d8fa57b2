/** `raft-sim mcp`: the debugger as tools of the Model Context Protocol. */
import type { Command } from 'commander';
import { fillHelp } from '../../output/help.ts';

const HELP = fillHelp(`
An agent starts this command and talks to it on stdin and stdout. Its tools open and inspect runs. They write no files,
and load only the code that replay would load. See docs/debugging.md.`);

/** Adds the command to `program`. */
export function addMcpCommand(program: Command): void {
  program
    .command('mcp')
    .description('serve the debugger to an agent (Model Context Protocol)')
    .addHelpText('after', HELP)
    // Imported on demand, so that `--help` does not load the SDK.
    .action(async () => (await import('./server.ts')).serve());
}
