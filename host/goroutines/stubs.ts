/** Removes the parts of a Go file that do not compile for WebAssembly. Every line keeps its number. */
import {
  applyEdits,
  closing,
  importsOf,
  isOpening,
  tokenise,
  type Edit,
  type Token,
} from '../toolchain/tokens.ts';

/** The name under which a stub imports guest/sim. */
const SIM = '_raftsimStub';

/** Returns the opening brace of the function whose keyword is at `start`, or null if it is only a type. */
function bodyOfFunction(tokens: readonly Token[], start: number): number | null {
  // In `[]func(){...}`, the braces belong to the list.
  if (tokens[start - 1]?.text === ']') return null;
  for (let i = start + 1; i < tokens.length && !/^[\n;,)\]}=:]$/.test(tokens[i]!.text); i++) {
    if (tokens[i]!.text === '{' && !/^(?:struct|interface)$/.test(tokens[i - 1]!.text)) return i;
    if (isOpening(tokens[i]!.text)) i = closing(tokens, i);
  }
  return null;
}

/** The positions of the braces of each function that lies in no other one. */
function bodiesIn(tokens: readonly Token[]): readonly (readonly [open: number, close: number])[] {
  const bodies: [number, number][] = [];
  for (let i = 0; i < tokens.length; i++) {
    const open = tokens[i]!.text === 'func' ? bodyOfFunction(tokens, i) : null;
    if (open !== null && (i = closing(tokens, open)) < tokens.length) bodies.push([open, i]);
  }
  return bodies;
}

/** Replaces the text between two offsets, except for its line breaks. */
function replacing(source: string, from: number, to: number, text: string): Edit {
  return {
    at: from,
    length: to - from,
    text: text + source.slice(from, to).replaceAll(/[^\n]/g, ''),
  };
}

/**
 * Makes the functions that contain one of `lines`, or all of them, panic with `reason`. `sim` is the
 * import path of guest/sim.
 */
export function withoutBodies(
  source: string,
  lines: readonly number[] | 'all',
  reason: string,
  sim: string,
): string {
  const tokens = tokenise(source);
  const stub = `{ defer ${SIM}.Stub(); panic(${JSON.stringify(reason)}) `;
  const edits = bodiesIn(tokens).flatMap(([open, close]) => {
    const [first, last] = [tokens[open]!, tokens[close]!];
    const isMeant =
      lines === 'all' || lines.some((line) => first.line <= line && line <= last.line);
    return isMeant && tokens[open + 2]?.text !== SIM
      ? [replacing(source, first.at, last.at, stub)]
      : [];
  });
  if (edits.length > 0 && !source.includes(SIM)) {
    const { at, text } = tokens[1]!;
    edits.push({ at: at + text.length, length: 0, text: `; import ${SIM} "${sim}"` });
  }
  return applyEdits(source, edits);
}

/** Removes the declarations, fields and constants that begin on one of `lines`. */
export function withoutDeclarations(source: string, lines: readonly number[]): string {
  const tokens = tokenise(source);
  const edits: Edit[] = [];
  for (let i = 0; i < tokens.length; i++) {
    const { at, line } = tokens[i]!;
    if (!lines.includes(line)) continue;
    for (; i < tokens.length && !/^[\n)}]/.test(tokens[i]!.text); i++)
      if (isOpening(tokens[i]!.text)) i = closing(tokens, i);
    edits.push(replacing(source, at, tokens[i]?.at ?? source.length, ''));
  }
  return applyEdits(source, edits);
}

/** Removes the imports for whose path and line `isMeant` is true. */
export function withoutImports(
  source: string,
  isMeant: (path: string, line: number) => boolean,
): string {
  const tokens = tokenise(source);
  const edits = importsOf(tokens)
    .filter(({ text, line }) => isMeant(text.slice(1, -1), line))
    .map((quoted) => {
      const before = tokens[tokens.indexOf(quoted) - 1]!;
      const { at } = /^(?:import|[(\n;])$/.test(before.text) ? quoted : before;
      return replacing(source, at, quoted.at + quoted.text.length, '_ "unsafe"');
    });
  return applyEdits(source, edits);
}
