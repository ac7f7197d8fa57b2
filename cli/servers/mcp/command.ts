/** `raft-sim mcp`: the debugger as tools of the Model Context Protocol. */
import type { Command } from 'commander';
import { filled } from '../../options/filled.ts';

const HELP = filled(`
An agent starts this command and talks to it on stdin and stdout. Its tools open runs and look into them. They write no file,
and load no code but what --peer and the configuration file name. See docs/agents.md.`);

/** Adds the command to `program`. */
export function addMcpCommand(program: Command): void {
  program
    .command('mcp')
    .description('serve the debugger to an agent (Model Context Protocol)')
    .addHelpText('after', HELP)
    // Other commands need not wait for the SDK to load.
    .action(async () => (await import('./server.ts')).serve());
}
