/** The command line: loads a command and the user's modules, then parses and runs it. */
import { Command } from 'commander';
import { packageVersion } from '../project/files/package-version.ts';
import { ExitCode } from './terminal/exit-codes.ts';
import { printableLines } from '../lib/errors.ts';
import { COLUMNS } from '../lib/wrap.ts';
import { BISECT, forGit } from './commands/bisect/exit-code.ts';
import { loadCommands } from './commands.ts';
import { checkEnvironment } from './environment.ts';
import { MAIN_HELP } from './options/help.ts';
import { addSetupOptions, useSetupOf } from './options/setup.ts';
import { printError } from './terminal/print-error.ts';
import type { Terminal } from './terminal/terminal.ts';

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
