/** The command line: loads a command and the user's modules, then parses and runs it. */
import { Command } from 'commander';
import { packageVersion } from '../project/files/package-version.ts';
import { ExitCode } from './output/exit-codes.ts';
import { printableLines } from '../lib/errors.ts';
import { COLUMNS } from '../lib/wrap.ts';
import { BISECT, forGit } from './commands/bisect/exit-code.ts';
import { helpHeading, loadCommands, type AddCommand } from './commands.ts';
import { environmentWarnings, addSetupOptions, loadSetupFor } from './options/setup.ts';
import { usage } from './options/parse.ts';
import { addPeersAlias } from './options/servers.ts';
import { writesFileToStdout } from './options/output.ts';
import { printError } from './output/errors.ts';
import { createTerminal, type Terminal } from './output/terminal.ts';
import { fillHelp } from './output/help.ts';
import { invocation } from './output/format.ts';
import { TAKE_NEWEST } from './options/target.ts';
import { watchRound } from './output/round.ts';

const MAIN_HELP = fillHelp(`
Examples
  ${invocation()} init pure                start a project with a Raft
  ${invocation()} fuzz --time 30s          look for violations
  ${invocation()} fuzz --scenario canary   see a failure (a planted bug)
  ${invocation()} replay 42 --trace        print every event of one run
  ${invocation()} step 42                  step through it
  ${invocation()} fuzz --help              see the options of a command

A seed determines the whole run: the same seed gives the same events on every machine.

Commands test the peer named by --peer FILE[#NAME] or by the nearest raft-sim.config.ts, and otherwise the built-in
Raft. See docs/tutorial.md.

Exit codes
  0  everything passed
  1  an invariant was violated, or a test failed
  2  the command line or the environment is wrong
  3  a file is missing or malformed
  4  a run did not repeat, or a decision of a file no longer applies; 'diff': the runs differ
  5  a limit was reached, so the result is unknown
  6  nothing failed, but something that had to be tested was not; 'bugs': a planted bug was not found
  70  raft-sim itself failed
  125, 128  'bisect': git should skip this commit, or abort
  130, 143  stopped by SIGINT or SIGTERM, after printing the summary so far`);

const HELP_FLAGS = ['-h', '--help', '-V', '--version'];

/** Runs the command line `args` and returns the exit code. Errors are printed, never thrown. */
export async function runProgram(
  terminal: Terminal,
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Promise<ExitCode> {
  let exitCode: ExitCode = ExitCode.Pass;
  try {
    const commands = await loadCommands(args[0]);
    // Help must work even if the environment or the configuration file is broken.
    const asksForHelp = args[0] === 'help' || args.some((arg) => HELP_FLAGS.includes(arg));
    if (!asksForHelp) {
      for (const warning of environmentWarnings(environment)) terminal.err(warning);
      await loadSetupFor(args);
      watchRound.listener?.onLoaded();
    }
    const program = assembleProgram(terminal, commands, (code) => (exitCode = code), args);
    // The flag was another option's value, and the command would run without the user's peer.
    if (asksForHelp) program.hook('preAction', rejectHelpAsValue);
    await program.parseAsync(args, { from: 'user' });
    return exitCode;
  } catch (error) {
    const code = printError(terminal, error);
    return args[0] === BISECT ? forGit(code) : code;
  }
}

function rejectHelpAsValue(): never {
  throw usage('the command line', HELP_FLAGS.join(', '), 'none of these as a value');
}

/** Returns the program with all its commands, for tools that inspect it instead of running it. */
export async function createProgram(terminal: Terminal = createTerminal()): Promise<Command> {
  return assembleProgram(terminal, await loadCommands(), () => {});
}

function assembleProgram(
  terminal: Terminal,
  commands: readonly AddCommand[],
  finish: (code: ExitCode) => void,
  args: readonly string[] = [],
): Command {
  const program = new Command('raft-sim')
    .description(
      'Deterministic simulator for Raft: runs whole clusters from a seed, under faults, and checks them.',
    )
    .version(packageVersion(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .addHelpText('after', MAIN_HELP)
    .configureHelp({
      helpWidth: COLUMNS,
      // By default, commander stops wrapping when long options leave fewer than 40 columns.
      minWidthToWrap: 20,
      // Arguments would take half of each line. The help of each command shows them.
      subcommandTerm: (command) => command.name(),
    })
    .exitOverride()
    .configureOutput({
      writeOut: (text) => terminal.out(text.trimEnd()),
      writeErr: (text) => terminal.err(printableLines(text.trimEnd())),
    });
  const reports = { ...terminal };
  program.hook('preAction', (_, command) => {
    if (!writesFileToStdout(command)) return;
    reports.out = (line) => terminal.err(line);
    reports.style = (style, text) => terminal.styleErr(style, text);
  });
  for (const add of commands) add(program, reports, finish);
  for (const command of program.commands) {
    addPeersAlias(command);
    command.helpGroup(helpHeading(command.name()));
  }
  program
    .commandsGroup(helpHeading('help'))
    .helpCommand('help [command]', 'print the help of a command');
  // This may load another configuration, so it precedes the hook that applies the configuration.
  program.hook('preAction', async (_, command) => {
    if (!TAKE_NEWEST.includes(command.name()) || command.args.length > 0) return;
    const { openNewestFailure } = await import('./options/newest-failure.ts');
    command.processedArgs[0] = await openNewestFailure(terminal, args);
  });
  addSetupOptions(program);
  return program;
}
