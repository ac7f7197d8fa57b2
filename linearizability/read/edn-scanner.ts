/**
 * The syntax of EDN. The package edn-data does not suit histories: it has no limits, reports no
 * positions, accepts unbalanced brackets and rounds large numbers.
 */
import { describeValue, type RaftSimError } from '../../lib/errors.ts';
import { positionIn } from '../../lib/json-scanner.ts';
import { exactNumber, type Wrapped } from '../model/values.ts';
import { MAX_DEPTH, type Source } from './source.ts';

/** A well-formed value. Its strings still have their escapes, and its maps may repeat a key. */
export type Form =
  | null
  | boolean
  | number
  | string
  | Wrapped
  | Form[]
  | { readonly set: readonly Form[] }
  /** Keys and values alternate. */
  | { readonly map: readonly Form[] }
  | { readonly tag: string; readonly form: Form };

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
  readonly source: Source;
  private readonly text: string;
  private readonly end: number;
  /** The start of the current form; -1 between forms. */
  private start = -1;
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
      const code = text.charCodeAt(this.at);
      if (code === 32 || code === 44 || code === 10 || code === 9 || code === 13) {
        this.at++;
        continue;
      }
      const char = text[this.at]!;
      if (char === ';') this.match(COMMENT);
      else if (char === '#' && text[this.at + 1] === '_') {
        const { start } = this;
        this.start = -1;
        this.at += 2;
        this.nested(depth + 1);
        this.start = start;
      } else if ((code < 32 || code > 126) && /\s/.test(char)) this.at++;
      else return char;
    }
    return '';
  }

  /** Reads the form at the current offset. Throws RaftSimError E_SYNTAX, E_TRUNCATED, E_TOO_DEEP or E_TOO_LARGE. */
  form(): Form {
    this.start = this.at;
    this.values = 0;
    const form = this.nested(0);
    this.source.checkLength(this.start, this.at);
    this.start = -1;
    return form;
  }

  /**
   * Scans the collection that opens at the current offset, and returns the number of its items.
   * `onItem` must consume one form.
   */
  collection(depth: number, onItem: () => void): number {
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
      onItem();
    }
  }

  private nested(depth: number): Form {
    if (depth >= MAX_DEPTH) {
      const found = `values nested more than ${MAX_DEPTH} deep`;
      throw this.source.syntaxError('E_TOO_DEEP', this.at, found, `at most ${MAX_DEPTH}`);
    }
    const first = this.peek(depth);
    if (this.start >= 0 && ++this.values > MAX_VALUES) {
      const found = `an event with more than ${MAX_VALUES} values`;
      throw this.source.error('E_TOO_LARGE', this.start, found, `at most ${MAX_VALUES}`);
    }
    if (first === '"') return this.string(true);
    // As in Clojure, a list equals a vector with the same items.
    if (first === '[' || first === '(') return this.items(depth);
    if (first === '{') return { map: this.items(depth, true) };
    if (first === '#') return this.dispatch(depth);
    if (first === '\\') return this.character();
    if (first === '' || first === ')' || first === ']' || first === '}') {
      throw this.unexpected('a value');
    }
    return this.atom(first);
  }

  private items(depth: number, isMap = false): Form[] {
    const from = this.at;
    const items: Form[] = [];
    const count = this.collection(depth, () => {
      const item = this.nested(depth + 1);
      // A discarded form may be of any size.
      if (this.start >= 0) items.push(item);
    });
    if (!isMap || count % 2 === 0) return items;
    const found = 'a map with an odd number of items';
    throw this.source.syntaxError('E_SYNTAX', from, found, 'a value for each key');
  }

  private atom(first: string): Form {
    const from = this.at;
    const token = this.match(TOKEN);
    if (token === ':')
      throw this.source.syntaxError('E_SYNTAX', from, 'a colon', 'a keyword such as :value');
    if (first === ':') return { $keyword: token.slice(1) };
    // Adding 0 turns -0 into 0.
    if (SMALL_INTEGER.test(token)) return Number(token) + 0;
    if (token === 'nil') return null;
    if (token === 'true' || token === 'false') return token === 'true';
    if (!/^[+-]?[0-9]/.test(token)) return { $symbol: token };
    if (!NUMBER.test(token))
      throw this.source.syntaxError('E_SYNTAX', from, describeValue(token), 'a number');
    if (token.startsWith('0x')) return exactNumber(String(BigInt(token)));
    return token.includes('/') ? { $number: token } : exactNumber(token.replace(/[MN]$/, ''));
  }

  private string(checksEscapes: boolean): string {
    const { text } = this;
    const open = this.at;
    for (let at = open + 1; at < this.end; at++) {
      const code = text.charCodeAt(at);
      if (code === 34) {
        this.at = at + 1;
        return text.slice(open + 1, at);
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

  private character(): Form {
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
    return { $character: character };
  }

  /** Reads a form that starts with `#`. */
  private dispatch(depth: number): Form {
    const next = this.text[++this.at];
    if (next === '{') return { set: this.items(depth) };
    // Clojure prints regular expressions, vars and infinities in forms that EDN lacks.
    const name = next === '"' ? `"${this.string(false)}"` : this.match(TOKEN);
    if (name === '') throw this.unexpected('a tag after #');
    if (next === '#') return { $number: `#${name}` };
    if (next === '"' || next === "'") return { $tagged: ['clojure', name] };
    return { tag: name, form: this.nested(depth + 1) };
  }

  private match(pattern: RegExp): string {
    const from = this.at;
    pattern.lastIndex = from;
    pattern.test(this.text);
    this.at = pattern.lastIndex;
    return this.text.slice(from, this.at);
  }

  /** The error for the character at the current offset, or for the end of the text. */
  unexpected(expected: string): RaftSimError {
    const { at, source } = this;
    return at >= this.end && this.end < this.text.length
      ? source.syntaxError('E_SYNTAX', at, 'the end of the line', expected)
      : source.unexpected(at, expected);
  }
}
