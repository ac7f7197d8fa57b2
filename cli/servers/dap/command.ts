/** `raft-sim dap`: the debugger in an editor, by the Debug Adapter Protocol. */
import type { Command } from 'commander';
import { fillHelp } from '../../output/help.ts';

const HELP = fillHelp(`
An editor starts this command and talks to it on stdin and stdout. docs/debugging.md has the set-up for VS Code.

In the launch configuration, run is a file or a seed, and by default the newest failure. at is the first stop: "cause"
(the default), "violation" or an event number. scenario, strategy, servers, peer, config, endToEnd, without and with are
as on the command line. An unknown field is an error.

Step Into enters the event's handler, if it is JavaScript or TypeScript and not a lab class. You step through a
recording of at most 3,000 statements, so variables are read-only. Step Over at an await continues to the event that
resumes the method, and Step Back returns to the await. If several calls of that method are waiting, the debugger stops
at the nearest event, which may belong to another call. Step Out follows the first message that the event sent, and Step
Into Target starts a branch. Restart loads your code again after an edit.

Conditions and function breakpoints are predicates, such as 'elected at n2' (see 'replay --help'), not JavaScript. Data
breakpoints watch a server's field. Each server appears as a thread, and the debug console takes the commands of 'step'.

For Neovim, configure nvim-dap as below, open a shrunk file and run :DapContinue. dap.step_back() and
dap.reverse_continue() go backwards.

  local dap = require('dap')
  dap.adapters['raft-sim'] = {
    type = 'executable', command = 'npx', args = { '--no', 'raft-sim', 'dap' },
  }
  dap.configurations.json = {
    { type = 'raft-sim', request = 'launch', name = 'run', run = '\${file}' },
  }`);

/** Adds the command to `program`. */
export function addDapCommand(program: Command): void {
  program
    .command('dap')
    .description('serve the debugger to an editor (Debug Adapter Protocol)')
    .addHelpText('after', HELP)
    // Imported on demand, so that `--help` does not load the protocol library.
    .action(async () => (await import('./adapter.ts')).serve());
}
