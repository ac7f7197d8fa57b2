/**
 * Finds the functions and classes that the bundler has dropped because nothing refers to them. They
 * are in no bundle to parse, so this reads the source, where each begins at the left margin.
 */
import type { CodeBlock } from '../code-counters.ts';

const DEFINITION =
  /^(?:export )?(?:default )?(?:(?:abstract )?class |(?:async )?function\b[ *]*|(?:const|let|var) (?=[\w$]+(?::.*)? = (?:async )?(?:function\b|class\b|[(<].*=>|\($|[\w$]+ =>)))([\w$]+)/;
/** Comments and template literals that begin a line or end it, and may look like code inside. */
const LONG_TEXT = /^\s*\/\*[^]*?\*\/|`\r?\n[^`]*`/gm;

/** `isBundled` tells whether the bundle has code from a line, counted from 1. */
export function findUnreferenced(
  file: string,
  text: string,
  isBundled: (line: number) => boolean,
): CodeBlock[] {
  const lines = text.replaceAll(LONG_TEXT, (found) => found.replaceAll(/./g, '')).split(/\r?\n/);
  const definitions = lines.flatMap((first, at) => {
    const name = DEFINITION.exec(first)?.[1];
    if (name === undefined) return [];
    const own = [at + 1];
    for (let next = at + 1; next < lines.length && !/^[^\s)\]}>{]/.test(lines[next]!); next++) {
      if (/^\s*[\w$#]/.test(lines[next]!)) own.push(next + 1);
    }
    return { kind: 'unreferenced', name, file, line: at + 1, parent: -1, lines: own } as const;
  });
  // The overloads of a function are not bundled, although it is.
  const kept = definitions.filter((each) => each.lines.some(isBundled)).map(({ name }) => name);
  return definitions.filter(({ name }) => !kept.includes(name));
}
