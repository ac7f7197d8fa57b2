/** The command line: which commands and options there are, and what each means. */
import { Command } from 'commander';
import { packageVersion } from '../campaign/files/version.ts';
import { ExitCode } from './terminal/exit-codes.ts';
import { printableLines } from '../lib/errors.ts';
import { COLUMNS } from '../lib/wrap.ts';
import { addBugsCommand } from './bugs/bugs.ts';
import { addCoverageCommand } from './coverage/coverage.ts';
import { addCrashPointsCommand } from './crash-points/crash-points.ts';
import { checkEnvironment } from './environment.ts';
import { addExploreCommand } from './explore/explore.ts';
import { addExportCommand } from './export/export.ts';
import { addFuzzCommand } from './fuzz/command.ts';
import { MAIN_HELP, SHRINK_HELP } from './options/help.ts';
import { addInitCommand } from './init/init.ts';
import { addLabCommand } from './lab/lab.ts';
import { addListCommand } from './list.ts';
import { parseDuration, parseInteger } from './options/parse.ts';
import { addMergeCommand } from './merge/merge.ts';
import { addReplayCommand } from './replay/command.ts';
import { outputFile } from './options/output.ts';
import { addSetupOptions, useSetupOf } from './options/setup.ts';
import { addSaveCommand } from './save/save.ts';
import { peersOfRuns, peersOfSeed, scenarioOfRuns, scenarioOfSeed } from './options/scenario.ts';
import { addSearchCommand } from './search/search.ts';
import { shrinkFile, shrinkSeed } from './shrink/shrink.ts';
import { addStepCommand } from './step/step.ts';
import type { TargetFlags } from './options/target.ts';
import { drawnBy, readWatched, withTarget } from './options/target.ts';
import { printError } from './terminal/print-error.ts';
import type { Terminal } from './terminal/terminal.ts';
import { addCheckHistoryCommand } from './check-history/check-history.ts';
import { addTrendsCommand } from './trends/trends.ts';
import { addAskCommand } from './ask/ask.ts';
import { addBisectCommand, BISECT, forGit } from './bisect/bisect.ts';
import { addBlameCommand } from './blame/blame.ts';
import { addDiffCommand } from './diff/diff.ts';
import { addDapCommand } from './dap/command.ts';
import { addMcpCommand } from './mcp/command.ts';

const DEFAULT_SHRINK_RUNS = 2_500;

interface ShrinkFlags extends TargetFlags {
  readonly runs: number;
  readonly time?: number;
  readonly output?: string;
  readonly markdown?: string;
  readonly resume?: true;
}

/** Runs the command line `args` and returns the exit code. Errors are printed, never thrown. */
export async function runProgram(
  terminal: Terminal,
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Promise<ExitCode> {
  let exitCode: ExitCode = ExitCode.Pass;
  try {
    // Whoever asks for help with it must get some.
    const asksForHelp = args.some((arg) => /^(-h|--help|-V|--version|help)$/.test(arg));
    if (!asksForHelp) {
      checkEnvironment(environment);
      await useSetupOf(args);
    }
    const program = createProgram(terminal, (code) => (exitCode = code));
    await program.parseAsync(args, { from: 'user' });
    return exitCode;
  } catch (error) {
    const code = printError(terminal, error);
    return args[0] === BISECT ? forGit(code) : code;
  }
}

function createProgram(terminal: Terminal, finish: (code: ExitCode) => void): Command {
  const program = new Command('raft-sim')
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
    });

  addFuzzCommand(program, terminal, finish);
  addMergeCommand(program, terminal, finish);
  addTrendsCommand(program, terminal, finish);
  addReplayCommand(program, terminal, finish);
  addLabCommand(program, terminal, finish);
  addCheckHistoryCommand(program, terminal, finish);

  withTarget(program.command('shrink'))
    .description('make a failing schedule small')
    .option(
      '--runs <N>',
      'at most this many runs',
      (text) => parseInteger('--runs', text, 1, 10_000_000),
      DEFAULT_SHRINK_RUNS,
    )
    .option('--time <duration>', 'start no new runs after this long', parseDuration)
    .option(
      '--output <file>',
      'file for the result (default: beside the input, or in failures/)',
      outputFile('--output'),
    )
    .option(
      '--markdown <file>',
      'also write the story to this file, with a Mermaid diagram',
      outputFile('--markdown'),
    )
    .option('--resume', 'continue from the result of an earlier shrink, if there is one')
    .addHelpText('after', SHRINK_HELP)
    .action(async (target: string, flags: ShrinkFlags) => {
      finish(await shrinkTarget(terminal, target, flags));
    });

  addStepCommand(program, terminal, finish);
  addBlameCommand(program, terminal, finish);
  addDiffCommand(program, terminal, finish);
  addBisectCommand(program, terminal, finish);
  addAskCommand(program, terminal, finish);
  addDapCommand(program);
  addMcpCommand(program);
  addExportCommand(program, terminal, finish);
  addExploreCommand(program, terminal, finish);
  addSaveCommand(program, terminal, finish);
  addSearchCommand(program, terminal, finish, { scenario: scenarioOfRuns() });
  addCrashPointsCommand(program, terminal, finish, {
    scenario: scenarioOfSeed(),
    peers: peersOfSeed(),
  });
  addBugsCommand(program, terminal, finish);
  addCoverageCommand(program, terminal, finish, {
    scenario: scenarioOfRuns(),
    peers: peersOfRuns(),
  });

  addListCommand(program, terminal, finish);

  addSetupOptions(program);
  // Afterwards: it takes no peer and no configuration file, but writes them.
  addInitCommand(program, terminal, finish);
  return program;
}

function shrinkTarget(terminal: Terminal, target: string, flags: ShrinkFlags): Promise<ExitCode> {
  const { runs, time, output, markdown, resume } = flags;
  const options = {
    maxRuns: runs,
    timeMs: time,
    output,
    markdown,
    resume: resume === true,
  };
  const drawn = drawnBy('shrink', target, flags);
  return drawn === null
    ? shrinkFile(terminal, readWatched(target, flags), options)
    : shrinkSeed(terminal, drawn.seed, drawn.scenario, drawn.peers, options);
}
