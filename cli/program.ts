/** The command line: loads a command and the user's modules, then parses and runs it. */
import { Command } from 'commander';
import { packageVersion } from '../project/files/package-version.ts';
import { ExitCode } from './output/exit-codes.ts';
import { printableLines } from '../lib/errors.ts';
import { COLUMNS } from '../lib/wrap.ts';
import { BISECT, forGit } from './commands/bisect/exit-code.ts';
import { loadCommands } from './commands.ts';
import { checkEnvironment, addSetupOptions, useSetupOf } from './options/setup.ts';
import { printError } from './output/errors.ts';
import type { Terminal } from './output/terminal.ts';
import { filled } from './output/help.ts';
import { invocation } from './output/format.ts';

const MAIN_HELP = filled(`
Examples
  ${invocation()} fuzz --time 30s              fuzz for half a minute
  ${invocation()} fuzz --scenario canary       see what a failure looks like (a planted bug)
  ${invocation()} replay 42 --trace            watch one run, event by event
  ${invocation()} replay failures/FILE.json    repeat a failure
  ${invocation()} step failures/FILE.json      step through it, forwards and backwards
  ${invocation()} explore failures/FILE.json   look at it in a browser
  ${invocation()} export FORMAT FILE           write it for another program
  ${invocation()} shrink failures/FILE.json    make it small
  ${invocation()} save FILE --as NAME          keep it as a regression test
  ${invocation()} crash-points 1               crash the servers of one run at every moment that matters
  ${invocation()} bugs                         measure how soon planted bugs are found
  ${invocation()} coverage                     see which situations runs reach
  ${invocation()} lab                          run the tests of MIT's 6.824 Raft lab
  ${invocation()} init                         start a project with a Raft of your own
  ${invocation()} fuzz --peer FILE             test your own Raft; all commands that run one take --peer

A seed decides everything about a run: the same seed gives the same run, event for event, on every machine.

--peer FILE#NAME tests that export of a JavaScript or TypeScript module in place of our own Raft. The nearest
raft-sim.config.ts can name it for all commands, and say more. See docs/your-own-raft.md.

Exit codes
  0  everything passed
  1  a property was violated, or a test failed
  2  the command line or the environment is wrong
  3  a file is missing or malformed
  4  a run did not repeat, or a decision of a file no longer applies; 'diff': the runs differ
  5  a limit was reached, so the result is unknown
  6  with --strict: something that should have been tested was not; 'bugs': a planted bug was not found
  70  raft-sim itself failed
  125, 128  'bisect': git is to skip this commit, or to give up
  130, 143  stopped by SIGINT or SIGTERM, after printing the summary so far`);

/** Runs the command line `args` and returns the exit code. Errors are printed, never thrown. */
export async function runProgram(
  terminal: Terminal,
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Promise<ExitCode> {
  let exitCode: ExitCode = ExitCode.Pass;
  try {
    const commands = await loadCommands(args[0]);
    // Whoever asks for help with it must get some.
    const asksForHelp = args.some((arg) => /^(-h|--help|-V|--version|help)$/.test(arg));
    if (!asksForHelp) {
      checkEnvironment(environment);
      await useSetupOf(args);
    }
    const program = createProgram(terminal);
    for (const add of commands) add(program, terminal, (code) => (exitCode = code));
    addSetupOptions(program);
    await program.parseAsync(args, { from: 'user' });
    return exitCode;
  } catch (error) {
    const code = printError(terminal, error);
    return args[0] === BISECT ? forGit(code) : code;
  }
}

function createProgram(terminal: Terminal): Command {
  return (
    new Command('raft-sim')
      .description(
        'Deterministic simulator for Raft: runs whole clusters from a seed, under faults, and checks them.',
      )
      .version(packageVersion(), '-V, --version', 'print the version')
      .helpOption('-h, --help', 'print this help')
      .addHelpText('after', MAIN_HELP)
      // The names of commands leave their descriptions less room than it wants by default.
      .configureHelp({ helpWidth: COLUMNS, minWidthToWrap: 20 })
      .exitOverride()
      .configureOutput({
        writeOut: (text) => terminal.out(text.trimEnd()),
        writeErr: (text) => terminal.err(printableLines(text.trimEnd())),
      })
  );
}
