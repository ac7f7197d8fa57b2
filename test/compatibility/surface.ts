/** Lists the names that programs and scripts can depend on: exports, flags and registered names. */
export type Surface = Record<string, readonly string[]>;

/** The left column of a help text's sections, which have headings such as `Options:`. */
function terms(help: string): string[] {
  const sections = [...help.matchAll(/^[A-Z][\w ]*:\n((?: .*\n?)+)/gm)].map((match) => match[1]!);
  return [...sections.join('').matchAll(/^ {2}(\S+(?: \S+)*)/gm)].map((match) => match[1]!);
}

const isOption = (term: string): boolean => term.startsWith('-');

/** Drops the name of a placeholder, which no script depends on, and keeps its arity. */
function anonymous(term: string): string {
  return term.replace(/([<[]).*?(\.{3})?([>\]])$/, '$1value$2$3');
}

/** Reads the arguments and flags of every command. `help` returns the output of `--help`. */
export async function commandSurface(
  help: (...command: string[]) => Promise<string>,
): Promise<Surface> {
  const main = await help();
  const surface: Surface = { 'command raft-sim': terms(main).filter(isOption) };
  for (const term of terms(main).filter((each) => !isOption(each))) {
    const name = term.split(' ')[0]!;
    if (name === 'help') continue;
    // oxlint-disable-next-line no-await-in-loop -- commands share the state of the process
    const text = await help(name);
    const usage = text.split('\n')[0]!.split(' ').slice(3);
    surface[`command ${name}`] = [
      ...usage
        .filter((word) => word !== '[options]')
        .map((word, i) => `argument ${i + 1} ${anonymous(word)}`),
      ...terms(text).filter(isOption).map(anonymous).toSorted(),
    ];
  }
  return surface;
}
