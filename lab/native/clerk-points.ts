/**
 * Finds the edits that connect the tested package's clerk to guest/labrpc/clerk.go. They do nothing
 * unless the run is watched, and no edit adds a line.
 */
import { HOST } from '../../host/toolchain/scheduling-points.ts';
import { closing, type Edit, type Token } from '../../host/toolchain/tokens.ts';
import { bodyOf } from './watch-points.ts';

const METHOD = /^func \( (?:\S+ )?(?:\* )?Clerk \) (\S+)/;
const MAKES_CLERK = /(?<![.*\]] )\bClerk \{|new \( Clerk \)/;

/** An operation may have the course's form only if its parameters and results have types of one name. */
const OPERATION = /\) (?:Get|Put|Append) \( ([\w .,]+) \)(?: \( ([\w .,]+) \)| ([\w .]+))?$/;

export function clerkEdits(tokens: readonly Token[]): readonly Edit[] {
  const code = (from: number, to: number): string =>
    tokens
      .slice(from, to)
      .flatMap(({ text }) => (text === '\n' ? [] : text))
      .join(' ');
  return tokens.flatMap(({ text }, start): readonly Edit[] => {
    const open = text === 'func' && tokens[start - 1]?.text === '\n' ? bodyOf(tokens, start) : null;
    if (open === null) return [];
    const head = code(start, open);
    const method = METHOD.exec(head)?.[1];
    if (method === undefined && !MAKES_CLERK.test(code(open, closing(tokens, open)))) return [];
    const [, parameters = '', listed, results = listed ?? ''] = OPERATION.exec(head) ?? [];
    const args = namesIn(parameters);
    const begin = (name: string, values: string): Edit => ({
      at: tokens[open]!.at + 1,
      length: 0,
      text: `_raftsimLine := 0; if ${HOST}.Tracing {defer ${HOST}.Operates("${name}", &_raftsimLine, ${values})()};`,
    });
    if (method === undefined) return [begin('', 'nil')];
    if (args === null || args.includes('_')) return [begin(method, 'nil')];
    const { names, edits } = nameResults(tokens, start, open, results);
    const values = [`[]interface{}{${args.join()}}`, ...names.map((name) => `&${name}`)];
    return [...edits, begin(method, values.join()), ...returnEdits(tokens, open)];
  });
}

/** Returns the names in a list such as `key , value string`, or null if it has only types. */
function namesIn(list: string): readonly string[] | null {
  const items = list.replace(/ ,$/, '').split(' , ');
  const hasNames = /^(?!chan )\w+ \w/.test(items.at(-1)!);
  return hasNames ? items.map((item) => item.split(' ')[0]!) : null;
}

/** Gives a name to each result that has none, so that a deferred call can read it. */
function nameResults(
  tokens: readonly Token[],
  start: number,
  open: number,
  results: string,
): { readonly names: readonly string[]; readonly edits: readonly Edit[] } {
  if (results === '') return { names: [], edits: [] };
  const own = namesIn(results);
  const first = closing(tokens, closing(tokens, start + 1) + 2) + 1;
  const isListed = tokens[first]!.text === '(';
  // Each item begins after the bracket or a comma, and perhaps on a new line.
  const items = tokens.slice(first, open).filter(({ text }, i, all) => {
    const before = all.slice(0, i).findLast((each) => each.text !== '\n')?.text;
    return /^\w/.test(text) && (before === undefined || before === '(' || before === ',');
  });
  const names = items.map((_, i) =>
    own === null || own[i] === '_' ? `_raftsimResult${i}` : own[i]!,
  );
  const edits = items.map(({ at, text }, i) => ({
    at,
    length: own === null ? 0 : text.length,
    text: `${isListed ? '' : '('}${names[i]} `,
  }));
  const end = { at: tokens[open]!.at, length: 0, text: isListed ? '' : ')' };
  return { names, edits: [...edits, end] };
}

/** Releases of Go disagree about the line of a deferred call, so each return statement notes its own. */
function returnEdits(tokens: readonly Token[], open: number): readonly Edit[] {
  const edits: Edit[] = [];
  for (let i = open, end = closing(tokens, open); i < end; i++) {
    const { text, at, line } = tokens[i]!;
    const literal = text === 'func' ? bodyOf(tokens, i) : null;
    if (literal !== null) i = closing(tokens, literal);
    if (text === 'return') edits.push({ at, length: 0, text: `_raftsimLine = ${line}; ` });
  }
  return edits;
}
