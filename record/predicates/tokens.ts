/** The tokeniser for predicates, and their syntax errors. */
import { didYouMean, printable, RaftSimError } from '../../lib/errors.ts';

export type TokenKind = 'symbol' | 'number' | 'word' | 'text' | 'end';

export interface Token {
  readonly kind: TokenKind;
  /** The source text, without the quotes of a string. */
  readonly text: string;
  /** The 1-based column at which it begins. */
  readonly column: number;
}

/** Matches the names of a path, each after its dot, such as `.#next.node-2` or `."a b"`. */
export const PATH = String.raw`(?:\.(?:#?[\p{L}\w$:/@-]+|"[^"]*"))*`;

const TOKENS: readonly (readonly [kind: TokenKind | 'space', pattern: RegExp])[] = [
  ['space', /[ \t\n]+/y],
  ['symbol', /&&|\|\||==|!=|<=|>=|[<>!()#]/y],
  ['number', /(?:-?[0-9]+n?|[0-9]+(?:\.[0-9]+)?(?:us|ms|s)?)(?![\w.])/y],
  ['word', new RegExp(`[A-Za-z_]\\w*${PATH}`, 'yu')],
  ['text', /"[^"]*"|'[^']*'/y],
];

/**
 * Generous for a predicate, and small enough that the recursive parser cannot overflow the stack.
 */
const MAX_LENGTH = 1_000;

/** The text of a predicate, and its name in errors, such as `--break-on`. */
export interface PredicateSource {
  readonly name: string;
  readonly text: string;
}

/**
 * Splits a predicate into tokens, the last of which is `end`. Throws RaftSimError E_USAGE on
 * invalid input.
 */
export function tokenise(source: PredicateSource): Token[] {
  const { text } = source;
  const tokens: Token[] = [];
  if (text.length > MAX_LENGTH) {
    const found = `${text.length} characters`;
    throw syntaxError(source, MAX_LENGTH + 1, found, `at most ${MAX_LENGTH}`);
  }
  for (let at = 0; at < text.length;) {
    const [kind, found] = matchAt(source, at);
    if (kind !== 'space')
      tokens.push({ kind, text: kind === 'text' ? found.slice(1, -1) : found, column: at + 1 });
    at += found.length;
  }
  tokens.push({ kind: 'end', text: '', column: text.length + 1 });
  return tokens;
}

const WANTED = 'a word, a number or one of && || ! ( ) == != < <= > >= #';

function matchAt(source: PredicateSource, at: number): [kind: TokenKind | 'space', found: string] {
  const { text } = source;
  for (const [kind, pattern] of TOKENS) {
    pattern.lastIndex = at;
    const found = pattern.exec(text)?.[0];
    if (found !== undefined) return [kind, found];
  }
  throw syntaxError(source, at + 1, quoted(rest(text, at)), WANTED, hint(text, at));
}

/** Returns the text from `at` up to the next space. */
function rest(text: string, at: number): string {
  return /^\S+/.exec(text.slice(at))?.[0] ?? '';
}

function hint(text: string, at: number): string {
  if (text[at] === '=') return "Equality is written '=='.";
  if (text[at] === '&') return "'And' is written '&&'.";
  if (text[at] === '|') return "'Or' is written '||'.";
  return text[at] === '"' || text[at] === "'" ? 'The quotation mark is not closed.' : '';
}

function quoted(text: string): string {
  return `'${printable(text, 40)}'`;
}

/** `--break-on: at column 8: found 'electon', expected ...`. */
export function syntaxError(
  { name }: PredicateSource,
  column: number,
  found: string,
  expected: string,
  advice = '',
): RaftSimError {
  const path = `column ${column}`;
  return new RaftSimError('E_USAGE', { source: name, path, found, expected, hint: advice });
}

/** The error for a token. It suggests one of `words` if the token may be a misspelling. */
export function unexpectedToken(
  source: PredicateSource,
  { kind, text, column }: Token,
  expected: string,
  words: readonly string[] = [],
): RaftSimError {
  if (kind === 'end') return syntaxError(source, column, 'the end', expected);
  return syntaxError(source, column, quoted(text), expected, didYouMean(text, words));
}
