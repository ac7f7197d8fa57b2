/**
 * Checks EDN text before edn-data parses it. That parser has no limits and reports no positions. It
 * accepts unbalanced brackets, stops after the first value, rounds large numbers, and misreads a
 * few tokens, such as `\;` or a number directly before a comment. The scanner finds where each form
 * ends, rejects malformed ones, and respells the tokens that would be misread.
 */
import { describeValue, type RaftSimError } from '../../lib/errors.ts';
import { positionIn } from '../../lib/json-scanner.ts';
import { MAX_DEPTH, type Source } from './source.ts';

/** In respelled text, these tags precede the text of an atom, and the third starts all other tags. */
export const NUMBER_TAG = 'number';
export const CHARACTER_TAG = 'character';
export const TAG_PREFIX = 'tag:';

/** The values in one form. Each takes some hundred bytes until the event has been read. */
const MAX_VALUES = 250_000;

const CLOSERS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

const TOKEN = /[^\s,;"()[\]{}\\]*/y;
const COMMENT = /[^\r\n]*/y;
const ESCAPE = /\\(?:[trnbf\\"]|u[0-9a-fA-F]{4})/y;
const SMALL_INTEGER = /^-?(?:0|[1-9][0-9]{0,14})$/;
/** Besides EDN's numbers, Clojure prints ratios, and hexadecimal addresses of objects. */
const NUMBER =
  /^[+-]?(?:0|[1-9][0-9]*)(?:N|\/[0-9]+|(?:\.[0-9]*)?(?:[eE][+-]?[0-9]+)?M?)$|^0x[0-9a-fA-F]{1,32}$/;

const NAMED_CHARACTERS = new Map([
  ['newline', '\n'],
  ['return', '\r'],
  ['space', ' '],
  ['tab', '\t'],
  ['backspace', '\b'],
  ['formfeed', '\f'],
]);

export class EdnScanner {
  /** The offset of the next character. */
  at: number;
  private readonly source: Source;
  private readonly text: string;
  private readonly end: number;
  /** The start of the current form; -1 between forms. */
  private start = -1;
  /** The respelled text of the current form, up to the offset `copied`. */
  private respelled = '';
  private copied = 0;
  /** The number of values in the current form so far. */
  private values = 0;

  /** Scans the text from offset `start` up to `end`, which is the end of a line or of the text. */
  constructor(source: Source, start = 0, end = source.text.length) {
    this.source = source;
    this.text = source.text;
    this.at = start;
    this.end = end;
  }

  /**
   * Skips white space, comments and discarded forms. Returns the next character, or an empty string
   * at the end. `depth` is the number of enclosing forms.
   */
  peek(depth: number): string {
    const { text } = this;
    while (this.at < this.end) {
      const from = this.at;
      const code = text.charCodeAt(from);
      if (code === 32 || code === 44 || code === 10 || code === 9 || code === 13) {
        this.at++;
        continue;
      }
      const char = text[from]!;
      if (char === ';') this.match(COMMENT);
      else if (char === '#' && text[from + 1] === '_') {
        const { start } = this;
        this.start = -1;
        this.at += 2;
        this.skipForm(depth + 1);
        this.start = start;
      } else if ((code < 32 || code > 126) && /\s/.test(char)) this.at++;
      else return char;
      this.respell(from, ' ');
    }
    return '';
  }

  /**
   * Checks the form at the current offset, and returns it as text that edn-data reads correctly.
   *
   * @throws RaftSimError E_SYNTAX, E_TRUNCATED, E_TOO_DEEP or E_TOO_LARGE.
   */
  form(): string {
    this.start = this.at;
    this.copied = this.at;
    this.respelled = '';
    this.values = 0;
    this.skipForm(0);
    this.source.checkLength(this.start, this.at);
    this.start = -1;
    return this.respelled + this.text.slice(this.copied, this.at);
  }

  /**
   * Scans the collection that opens at the current offset, and returns the number of its items.
   * `onItem` must consume one form.
   */
  collection(depth: number, onItem?: () => void): number {
    const open = this.at++;
    const closer = CLOSERS[this.text[open]!]!;
    for (let count = 0; ; count++) {
      const next = this.peek(depth + 1);
      if (next === closer) {
        this.at++;
        return count;
      }
      if (next === '' || next === ')' || next === ']' || next === '}') {
        const opener = `${this.text[open]} at ${positionIn(this.text, open)}`;
        throw this.unexpected(`${closer} to close the ${opener}`);
      }
      if (onItem === undefined) this.skipForm(depth + 1);
      else onItem();
    }
  }

  private skipForm(depth: number): void {
    if (depth >= MAX_DEPTH) {
      const found = `values nested more than ${MAX_DEPTH} deep`;
      throw this.source.syntaxError('E_TOO_DEEP', this.at, found, `at most ${MAX_DEPTH}`);
    }
    const first = this.peek(depth);
    const from = this.at;
    if (this.start >= 0 && ++this.values > MAX_VALUES) {
      const found = `an event with more than ${MAX_VALUES} values`;
      throw this.source.error('E_TOO_LARGE', this.start, found, `at most ${MAX_VALUES}`);
    }
    if (first === '"') this.skipString(true);
    else if (first === '[' || first === '(') this.collection(depth);
    else if (first === '{') {
      if (this.collection(depth) % 2 === 0) return;
      throw this.source.syntaxError(
        'E_SYNTAX',
        from,
        'a map with an odd number of items',
        'a value for each key',
      );
    } else if (first === '#') this.skipDispatch(depth);
    else if (first === '\\') this.skipCharacter();
    else if (first === '' || first === ')' || first === ']' || first === '}') {
      throw this.unexpected('a value');
    } else this.skipAtom(first);
  }

  private skipAtom(first: string): void {
    const from = this.at;
    this.match(TOKEN);
    const second = this.text[from + 1] ?? '';
    if (isDigit(first) || ((first === '-' || first === '+') && isDigit(second))) {
      const token = this.text.slice(from, this.at);
      if (SMALL_INTEGER.test(token)) return;
      if (!NUMBER.test(token))
        throw this.source.syntaxError('E_SYNTAX', from, describeValue(token), 'a number');
      this.respell(from, `#${NUMBER_TAG} "${token}"`);
    } else if (first === ':' && this.at === from + 1) {
      throw this.source.syntaxError('E_SYNTAX', from, 'a colon', 'a keyword such as :value');
    } else if (this.text[this.at - 1] === '#') this.respell(this.at, ' ');
  }

  private skipString(checksEscapes: boolean): void {
    const { text } = this;
    const open = this.at;
    for (let at = open + 1; at < this.end; at++) {
      const code = text.charCodeAt(at);
      if (code === 34) {
        this.at = at + 1;
        return;
      }
      if (code !== 92) continue;
      ESCAPE.lastIndex = at++;
      if (!checksEscapes || at >= this.end || ESCAPE.test(text)) continue;
      const found = describeValue(text.slice(at - 1, at + 1));
      throw this.source.syntaxError('E_SYNTAX', at - 1, found, 'an escape such as \\n or \\\\');
    }
    this.at = this.end;
    throw this.unexpected(`" to close the string at ${positionIn(text, open)}`);
  }

  private skipCharacter(): void {
    const from = this.at++;
    if (this.at >= this.end) throw this.unexpected('a character');
    if (/[a-z]/.test(this.text[this.at++]!)) this.match(TOKEN);
    const name = this.text.slice(from + 1, this.at);
    const character = /^u[0-9a-fA-F]{4}$/.test(name)
      ? String.fromCharCode(Number.parseInt(name.slice(1), 16))
      : (NAMED_CHARACTERS.get(name) ?? name);
    if (character.length > 1) {
      throw this.source.syntaxError('E_SYNTAX', from, describeValue(`\\${name}`), 'a character');
    }
    this.respell(from, ` #${CHARACTER_TAG} ${JSON.stringify(character)}`);
  }

  /** Scans a form that starts with `#`. */
  private skipDispatch(depth: number): void {
    const from = this.at++;
    const next = this.text[this.at];
    if (next === '{') {
      this.collection(depth);
      return;
    }
    // Clojure prints regular expressions, vars and infinities in forms that EDN lacks.
    if (next === '"') this.skipString(false);
    else this.match(TOKEN);
    const name = this.text.slice(from + 1, this.at);
    if (name === '') throw this.unexpected('a tag after #');
    if (next === '#') this.respell(from, ` #${NUMBER_TAG} "#${name}"`);
    else if (next === '"' || next === "'") {
      this.respell(from, ` #${TAG_PREFIX}clojure ${JSON.stringify(name)}`);
    } else {
      this.respell(from, ` #${TAG_PREFIX}${name} `);
      this.skipForm(depth + 1);
    }
  }

  private match(pattern: RegExp): void {
    pattern.lastIndex = this.at;
    pattern.test(this.text);
    this.at = pattern.lastIndex;
  }

  /** Replaces the text from `from` up to the current offset. */
  private respell(from: number, replacement: string): void {
    if (this.start < 0) return;
    this.source.checkLength(this.start, this.at);
    this.respelled += this.text.slice(this.copied, from) + replacement;
    this.copied = this.at;
  }

  /** The error for the character at the current offset, or for the end of the text. */
  unexpected(expected: string): RaftSimError {
    const { at, source } = this;
    return at >= this.end && this.end < this.text.length
      ? source.syntaxError('E_SYNTAX', at, 'the end of the line', expected)
      : source.unexpected(at, expected);
  }
}

function isDigit(char: string): boolean {
  return char >= '0' && char <= '9';
}
