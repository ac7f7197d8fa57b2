/** Lists the names that programs and scripts can depend on: exports, flags and registered names. */
import type { Command } from 'commander';

export type Surface = Record<string, readonly string[]>;

/** Drops the name of a placeholder, which no script depends on, and keeps its arity. */
function anonymous(term: string): string {
  return term.replace(/([<[]).*?(\.{3})?([>\]])$/, '$1value$2$3');
}

/** Lists the flags that `command` accepts, including those that its help hides. */
function flagsOf(command: Command): string[] {
  const options = new Set([...command.options, ...command.createHelp().visibleOptions(command)]);
  return Array.from(options, ({ flags }) => anonymous(flags));
}

/** Reads the arguments and flags of every command. */
export function commandSurface(program: Command): Surface {
  const surface: Surface = { 'command raft-sim': flagsOf(program) };
  for (const command of program.commands) {
    const words = command
      .usage()
      .split(' ')
      .filter((word) => word !== '[options]');
    surface[`command ${command.name()}`] = [
      ...words.map((word, i) => `argument ${i + 1} ${anonymous(word)}`),
      ...flagsOf(command).toSorted(),
    ];
  }
  return surface;
}
