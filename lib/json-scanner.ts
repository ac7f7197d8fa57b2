/**
 * Checks JSON text before `JSON.parse` sees it. The engine's parser has no limits, accepts duplicate
 * fields, and for many errors gives no position.
 */
import { describeValue, printable, RaftSimError, type ErrorCode } from './errors.ts';

/** Each limit is inclusive and may be Infinity. */
export interface JsonLimits {
  /** Levels of nested objects and lists. */
  readonly depth: number;
  /** Fields of one object. */
  readonly fields: number;
  /** The estimated memory of all scanned values, once parsed and validated. */
  readonly parsedBytes: number;
  /** Field names to reject. */
  readonly forbiddenFields?: ReadonlySet<string>;
}

/**
 * Heap bytes in V8, with one validated copy. The size of the text is no bound: `{},` takes three
 * characters and 64 bytes, and each new sequence of field names takes a hidden class.
 */
const BYTES = { value: 16, container: 48, string: 16, boxedNumber: 8, shape: 256, indexField: 160 };

const QUOTE = 34;
const COMMA = 44;
const COLON = 58;
const OPEN_LIST = 91;
const BACKSLASH = 92;
const CLOSE_LIST = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;

const NUMBER = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const LITERALS = ['true', 'false', 'null'];

/** A sequence of field names that has been checked, with its known continuations. */
type Shape = Map<string, Shape>;

/** An object or list that is open at the current position. */
interface Frame {
  /** The names so far; null for a list. */
  readonly names: string[] | null;
  /** The same names, kept once the object differs from all earlier ones. */
  nameSet: Set<string> | null;
  shape: Shape;
  /** The current field or index; null between fields. */
  step: string | number | null;
}

/**
 * Scans values of one text in linear time and without recursion. Errors name `source`, and the line
 * and column.
 */
export class JsonScanner {
  private readonly text: string;
  private readonly source: string;
  private readonly limits: JsonLimits;
  private readonly emptyShape: Shape = new Map();
  private stack: Frame[] = [];
  private parsedBytes = 0;

  constructor(text: string, source: string, limits: JsonLimits) {
    this.text = text;
    this.source = source;
    this.limits = limits;
  }

  /** The offset of the first character from `at` on that is not white space, or the text's end. */
  skipSpace(at: number): number {
    for (; ; at++) {
      const code = this.text.charCodeAt(at);
      if (code !== 32 && code !== 10 && code !== 13 && code !== 9) return at;
    }
  }

  /** Checks that the text is exactly one value. Throws as {@link value} does. */
  document(): void {
    const end = this.skipSpace(this.value(0));
    if (end < this.text.length) throw this.unexpected(end, 'the end of the file');
  }

  /**
   * Checks the value that starts at offset `at`, and returns the offset after it.
   *
   * @throws RaftSimError E_SYNTAX, E_TRUNCATED, E_TOO_DEEP, E_TOO_LARGE or E_KEY.
   */
  value(at: number): number {
    const { text } = this;
    const stack: Frame[] = (this.stack = []);

    for (;;) {
      at = this.skipSpace(at);

      this.charge(BYTES.value, at);
      const first = text.charCodeAt(at);
      if (first === OPEN_OBJECT || first === OPEN_LIST) {
        const frame = this.open(first === OPEN_OBJECT, at);
        at = this.skipSpace(at + 1);
        if (text.charCodeAt(at) !== closerOf(frame)) {
          if (frame.names !== null) at = this.field(frame, frame.names, at);
          continue;
        }
        stack.pop();
        at++;
      } else {
        at = this.scalar(at);
      }
      // A value has ended. Close its containers, up to one that has a next item.
      for (;;) {
        const frame = stack[stack.length - 1];
        if (frame === undefined) return at;

        at = this.skipSpace(at);
        const next = text.charCodeAt(at);
        if (next === COMMA) {
          if (frame.names === null) frame.step = Number(frame.step) + 1;
          at = frame.names === null ? at + 1 : this.field(frame, frame.names, at + 1);
          break;
        }
        if (next !== closerOf(frame)) {
          throw this.unexpected(at, frame.names === null ? 'a comma or ]' : 'a comma or }');
        }
        stack.pop();
        at++;
      }
    }
  }

  private open(isObject: boolean, at: number): Frame {
    const { depth } = this.limits;
    if (this.stack.length >= depth) {
      throw new RaftSimError('E_TOO_DEEP', {
        source: this.source,
        path: positionIn(this.text, at),
        found: `values nested more than ${depth} deep`,
        expected: `at most ${depth}`,
      });
    }
    this.parsedBytes += BYTES.container;
    const frame: Frame = {
      names: isObject ? [] : null,
      nameSet: null,
      shape: this.emptyShape,
      step: isObject ? null : 0,
    };
    this.stack.push(frame);
    return frame;
  }

  /** Scans a field's name and colon. Returns the offset after the colon. */
  private field(frame: Frame, names: string[], from: number): number {
    const { text } = this;
    frame.step = null;
    const start = this.skipSpace(from);
    if (text.charCodeAt(start) !== QUOTE) {
      throw this.unexpected(start, 'the name of a field, in double quotes');
    }
    const end = this.string(start);
    const raw = text.slice(start + 1, end - 1);
    const name = raw.includes('\\') ? (JSON.parse(`"${raw}"`) as string) : raw;
    frame.step = name;
    frame.shape = frame.shape.get(name) ?? this.extendShape(frame, names, name, start);
    names.push(name);
    frame.nameSet?.add(name);
    // V8 stores fields with numeric names in a table of their own.
    if (name.charCodeAt(0) >= 48 && name.charCodeAt(0) <= 57) this.parsedBytes += BYTES.indexField;
    const colon = this.skipSpace(end);
    if (text.charCodeAt(colon) !== COLON) throw this.unexpected(colon, 'a colon');
    return colon + 1;
  }

  /** Checks a name that has not yet followed `names` in any object. */
  private extendShape(frame: Frame, names: readonly string[], name: string, at: number): Shape {
    const { fields, forbiddenFields } = this.limits;
    const seen = (frame.nameSet ??= new Set(names));
    if (forbiddenFields?.has(name) === true) {
      throw this.atField('E_KEY', at, `the field ${describeValue(name)}`, 'no field of this name');
    }
    if (seen.has(name)) {
      throw this.atField('E_KEY', at, 'the same field a second time', 'each field once');
    }
    if (names.length >= fields) {
      throw this.atField('E_TOO_LARGE', at, `more than ${fields} fields`, `at most ${fields}`);
    }
    // A hidden class that branches off copies the descriptors of the fields before it.
    this.parsedBytes += BYTES.shape + (frame.shape.size > 0 ? 24 * Math.min(names.length, 128) : 0);
    const shape: Shape = new Map();
    frame.shape.set(name, shape);
    return shape;
  }

  /** Scans a string, number or literal. Returns the offset after it. */
  private scalar(at: number): number {
    const { text } = this;
    if (text.charCodeAt(at) === QUOTE) {
      const end = this.string(at);
      this.parsedBytes += BYTES.string + end - at - 2;
      return end;
    }
    NUMBER.lastIndex = at;
    if (NUMBER.test(text)) {
      const end = NUMBER.lastIndex;
      // No fraction has fewer than three characters.
      if (end - at >= 3) this.parsedBytes += BYTES.boxedNumber;
      if (this.endsWithin(end, /^(?:\.|[eE][+-]?)$/)) throw this.truncated();
      return end;
    }
    const literal = LITERALS.find((word) => text.startsWith(word, at));
    if (literal !== undefined) return at + literal.length;
    if (this.endsWithin(at, /^(?:-|t|tr|tru|f|fa|fal|fals|n|nu|nul)$/)) throw this.truncated();
    throw this.unexpected(at, 'a JSON value');
  }

  /** Scans the string that opens at `start`. Returns the offset after its closing quote. */
  private string(start: number): number {
    const { text } = this;
    for (let at = start + 1; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === QUOTE) return at + 1;
      if (code < 32) throw this.unexpected(at, 'a closing quote, or an escape such as \\n');
      if (code !== BACKSLASH) continue;
      ESCAPE.lastIndex = at;
      if (!ESCAPE.test(text)) {
        if (this.endsWithin(at, /^\\(?:u[0-9a-fA-F]{0,3})?$/)) break;
        throw this.unexpected(at, 'an escape such as \\n or \\\\');
      }
      at = ESCAPE.lastIndex - 1;
    }
    throw this.truncated();
  }

  /** Whether the rest of the text, from `at` on, is the unfinished token `start`. */
  private endsWithin(at: number, start: RegExp): boolean {
    return this.text.length - at <= 5 && start.test(this.text.slice(at));
  }

  private charge(bytes: number, at: number): void {
    this.parsedBytes += bytes;
    const { parsedBytes } = this.limits;
    if (this.parsedBytes <= parsedBytes) return;
    const expected = `values that take at most ${parsedBytes >>> 20} MiB of memory`;
    throw this.atField('E_TOO_LARGE', at, 'too many values', expected);
  }

  private unexpected(at: number, expected: string): RaftSimError {
    const { text, source } = this;
    if (at >= text.length) return this.truncated();
    const ahead = text.slice(at, at + 20);
    const before = text.slice(Math.max(0, at - 200), at);
    const hint = /^\/[/*]|^#/.test(ahead)
      ? 'JSON has no comments.'
      : /^[\]}]/.test(ahead) && before.trimEnd().endsWith(',')
        ? 'JSON allows no comma after the last item.'
        : /^(?:<{7}|={7}|>{7})/.test(ahead)
          ? 'The file has an unresolved merge conflict.'
          : '';
    const found = describeValue(ahead.replace(/(?<=.)[\r\n].*/s, ''));
    const path = positionIn(text, at);
    return new RaftSimError('E_SYNTAX', { source, path, found, expected, hint });
  }

  private truncated(): RaftSimError {
    const hint = 'The file was cut off, or a bracket or quote is not closed.';
    const at = this.text.length;
    return this.atField('E_TRUNCATED', at, 'the end of the file', 'the rest of the file', hint);
  }

  /** An error whose path names the current field. */
  private atField(
    code: ErrorCode,
    at: number,
    found: string,
    expected: string,
    hint = '',
  ): RaftSimError {
    return new RaftSimError(code, {
      source: this.source,
      path: formatPath(this.stack.flatMap(({ step }) => step ?? [])),
      found: `${found} (${positionIn(this.text, at)})`,
      expected,
      hint,
    });
  }
}

function closerOf({ names }: Frame): number {
  return names === null ? CLOSE_LIST : CLOSE_OBJECT;
}

/** Formats a path, such as `faults[3].node`. */
export function formatPath(steps: readonly PropertyKey[]): string {
  let path = '';
  for (const step of steps) {
    if (typeof step === 'number') path += `[${step}]`;
    else path += path === '' ? String(step) : `.${String(step)}`;
  }
  return printable(path, 200);
}

/**
 * Returns `line 3, column 7` for an offset. Both count from 1, columns in UTF-16 units. A line ends
 * with LF, CRLF or CR.
 */
export function positionIn(text: string, offset: number): string {
  let line = 1;
  let lineStart = 0;
  for (let at = 0; at < offset; at++) {
    const code = text.charCodeAt(at);
    if (code !== 10 && (code !== 13 || text.charCodeAt(at + 1) === 10)) continue;
    line++;
    lineStart = at + 1;
  }
  return `line ${line}, column ${offset - lineStart + 1}`;
}
