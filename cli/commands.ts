/** The commands. Each is imported on demand, so a process pays only for the one that it runs. */
import type { Command } from 'commander';
import type { ExitCode } from './output/exit-codes.ts';
import type { Terminal } from './output/terminal.ts';

/** Adds one command to `program`. Its action passes the exit code to `finish`. */
export type AddCommand = (
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
) => void;

/** In the order of the help. */
const LOADERS: Readonly<Record<string, () => Promise<AddCommand>>> = {
  fuzz: async () => (await import('./commands/fuzz/command.ts')).addFuzzCommand,
  merge: async () => (await import('./commands/merge/merge.ts')).addMergeCommand,
  trends: async () => (await import('./commands/trends/trends.ts')).addTrendsCommand,
  replay: async () => (await import('./commands/replay/command.ts')).addReplayCommand,
  lab: async () => (await import('./commands/lab/lab.ts')).addLabCommand,
  'check-history': async () =>
    (await import('./commands/check-history/check-history.ts')).addCheckHistoryCommand,
  shrink: async () => (await import('./commands/shrink/command.ts')).addShrinkCommand,
  step: async () => (await import('./commands/step/step.ts')).addStepCommand,
  blame: async () => (await import('./commands/blame/blame.ts')).addBlameCommand,
  diff: async () => (await import('./commands/diff/diff.ts')).addDiffCommand,
  bisect: async () => (await import('./commands/bisect/bisect.ts')).addBisectCommand,
  ask: async () => (await import('./commands/ask/ask.ts')).addAskCommand,
  dap: async () => (await import('./servers/dap/command.ts')).addDapCommand,
  mcp: async () => (await import('./servers/mcp/command.ts')).addMcpCommand,
  export: async () => (await import('./commands/export/export.ts')).addExportCommand,
  explore: async () => (await import('./commands/explore/explore.ts')).addExploreCommand,
  save: async () => (await import('./commands/save/save.ts')).addSaveCommand,
  search: async () => (await import('./commands/search/search.ts')).addSearchCommand,
  'crash-points': async () =>
    (await import('./commands/crash-points/crash-points.ts')).addCrashPointsCommand,
  bugs: async () => (await import('./commands/bugs/bugs.ts')).addBugsCommand,
  coverage: async () => (await import('./commands/coverage/coverage.ts')).addCoverageCommand,
  list: async () => (await import('./commands/list/list.ts')).addListCommand,
  init: async () => (await import('./commands/init/init.ts')).addInitCommand,
};

/**
 * Imports the command called `name`. Any other word imports all commands, because the help and the
 * suggestion for a misspelt command list them.
 */
export function loadCommands(name = ''): Promise<readonly AddCommand[]> {
  const loaders = Object.hasOwn(LOADERS, name) ? [LOADERS[name]!] : Object.values(LOADERS);
  return Promise.all(loaders.map((load) => load()));
}
