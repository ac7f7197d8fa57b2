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

const SPACE = /[ \t\n]+/y;
const TOKENS: readonly (readonly [kind: TokenKind, pattern: RegExp])[] = [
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
  for (let at = skip(text, 0); at < text.length; at = skip(text, at)) {
    const token = tokenAt(text, at);
    if (token === null)
      throw syntaxError(source, at + 1, quoted(rest(text, at)), WANTED, hint(text, at));
    at += token.length;
    tokens.push(token.token);
  }
  tokens.push({ kind: 'end', text: '', column: text.length + 1 });
  return tokens;
}

const WANTED = 'a word, a number or one of && || ! ( ) == != < <= > >= #';

function skip(text: string, at: number): number {
  SPACE.lastIndex = at;
  return SPACE.test(text) ? SPACE.lastIndex : at;
}

function tokenAt(
  text: string,
  at: number,
): { readonly token: Token; readonly length: number } | null {
  for (const [kind, pattern] of TOKENS) {
    pattern.lastIndex = at;
    const found = pattern.exec(text)?.[0];
    if (found === undefined) continue;
    const inner = kind === 'text' ? found.slice(1, -1) : found;
    return { token: { kind, text: inner, column: at + 1 }, length: found.length };
  }
  return null;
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

/** Describes a token for an error message. */
export function describeToken(token: Token): string {
  return token.kind === 'end' ? 'the end' : quoted(token.text);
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

/** Like {@link syntaxError}, with a suggestion from `words`. */
export function misspelt(
  source: PredicateSource,
  token: Token,
  expected: string,
  words: readonly string[],
): RaftSimError {
  const advice = token.kind === 'end' ? '' : didYouMean(token.text, words);
  return syntaxError(source, token.column, describeToken(token), expected, advice);
}
