/**
 * Splits Go source into tokens, which is enough to find imports and declarations, and edits it. Statements
 * need the tree of syntax.ts.
 */

export interface Token {
  /** `\n` stands for a semicolon that Go inserts at the end of a line. */
  readonly text: string;
  /** The offset of its first character. */
  readonly at: number;
  readonly line: number;
}

const TOKEN =
  /\/\/[^\n]*|\/\*[^]*?\*\/|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[\p{L}\p{N}_]+|<<|<-|:=|\+\+|--|[=!<>]=|\n|\S/gu;

/** The keywords that cannot end a statement. */
const KEYWORDS = new Set(
  'case chan const default defer else for func go goto if import interface map package range select struct switch type var'.split(
    ' ',
  ),
);

/** Whether a token is an identifier, a number, or a keyword that may end a statement. */
function isWord(token: Token | undefined): boolean {
  return token !== undefined && /^[\p{L}\p{N}_]/u.test(token.text) && !KEYWORDS.has(token.text);
}

/** Returns the tokens of `source` without comments. It accepts any text. */
export function tokenise(source: string): readonly Token[] {
  const tokens: Token[] = [];
  let line = 1;
  for (const { 0: text, index: at } of source.matchAll(TOKEN)) {
    const breaks = text.split('\n').length - 1;
    if (text !== '\n' && !/^\/[/*]/.test(text)) tokens.push({ text, at, line });
    else if (breaks > 0 && endsStatement(tokens.at(-1))) tokens.push({ text: '\n', at, line });
    line += breaks;
  }
  return tokens;
}

function endsStatement(token: Token | undefined): boolean {
  return isWord(token) || /^(?:[)\]}"'`]|\+\+|--)/.test(token?.text ?? '');
}

/** Returns the position of the bracket that closes the one at `open`, or the end of the tokens. */
export function closing(tokens: readonly Token[], open: number): number {
  let depth = 0;
  for (let i = open; i < tokens.length; i++) {
    const { text } = tokens[i]!;
    if (isOpening(text)) depth++;
    else if ((text === ')' || text === ']' || text === '}') && --depth === 0) return i;
  }
  return tokens.length;
}

export function isOpening(text: string | undefined): boolean {
  return text === '(' || text === '[' || text === '{';
}

/** Returns the string tokens of a file's import paths. */
export function importsOf(tokens: readonly Token[]): readonly Token[] {
  return tokens.flatMap(({ text }, i) => {
    if (text !== 'import') return [];
    const isGroup = tokens[i + 1]?.text === '(';
    const inside = tokens.slice(i + 1, isGroup ? closing(tokens, i + 1) : i + 3);
    return inside.filter((each) => /^["`]/.test(each.text));
  });
}

/** Separates the tokens by spaces, so that a pattern can match a declaration however it is laid out. */
export function codeOf(tokens: readonly Token[]): string {
  return tokens.map(({ text }) => text).join(' ');
}

/** The tests that a result of {@link codeOf} declares, by the rule of `go test`. */
export function testsIn(code: string): readonly string[] {
  return code.match(/(?<=\bfunc )Test(?!\p{Ll})\S*(?= \( (?:\S+ )?\* (?:\S+ \. )?T [,)])/gu) ?? [];
}

/** Replaces `length` characters at `at`. */
export interface Edit {
  readonly at: number;
  readonly length: number;
  readonly text: string;
}

/** Applies edits that do not overlap. Insertions at one place keep their order. */
export function applyEdits(source: string, edits: readonly Edit[]): string {
  let result = '';
  let copied = 0;
  for (const { at, length, text } of edits.toSorted((a, b) => a.at - b.at)) {
    result += source.slice(copied, at) + text;
    copied = at + length;
  }
  return result + source.slice(copied);
}
