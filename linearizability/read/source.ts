/** What the readers of all syntaxes share: the text, its events, its limits and its errors. */
import { describeValue, RaftSimError, type ErrorCode } from '../../lib/errors.ts';
import { positionIn } from '../../lib/json-scanner.ts';

/** Levels of nesting, counting the event itself. */
export const MAX_DEPTH = 64;

/** The characters of one event. Parsing it takes up to fifty times as many bytes. */
export const MAX_EVENT_LENGTH = 4 * 1024 * 1024;

/** The fields that matter in an event. All others, such as `error`, need only be well-formed. */
export const FIELDS = ['process', 'type', 'f', 'key', 'value', 'index', 'time'] as const;

/** An invocation or a completion, with values as in model/values.ts. Missing fields are undefined. */
export type Fields = { [Name in (typeof FIELDS)[number]]?: unknown };

/** Receives the events in the order of the file. `at` is the offset at which one starts. */
export type EventListener = (fields: Fields, at: number) => void;

export const AN_EVENT = 'an event with process, type, f and value';

export class Source {
  readonly text: string;
  /** The name of the file in errors. */
  readonly name: string;

  constructor(text: string, name: string) {
    this.text = text;
    this.name = name;
  }

  /** An error at the event that starts at offset `at`. */
  error(code: ErrorCode, at: number, found: string, expected: string, hint = ''): RaftSimError {
    const path = this.place(at);
    return new RaftSimError(code, { source: this.name, path, found, expected, hint });
  }

  /** An error at the character at offset `at`. */
  syntaxError(code: ErrorCode, at: number, found: string, expected: string): RaftSimError {
    const path = positionIn(this.text, at);
    return new RaftSimError(code, { source: this.name, path, found, expected });
  }

  /** The error for the character at offset `at`, or for the end of the text. */
  unexpected(at: number, expected: string): RaftSimError {
    return at < this.text.length
      ? this.syntaxError('E_SYNTAX', at, describeValue(this.text[at]), expected)
      : this.syntaxError('E_TRUNCATED', at, 'the end of the file', expected);
  }

  /** Throws RaftSimError E_TOO_LARGE if the event from `start` to `end` exceeds the limit. */
  checkLength(start: number, end: number): void {
    if (end - start <= MAX_EVENT_LENGTH) return;
    const found = `an event of more than ${MAX_EVENT_LENGTH} characters`;
    throw this.error('E_TOO_LARGE', start, found, `at most ${MAX_EVENT_LENGTH}`);
  }

  /** Returns `line 3`, or `line 3, column 7` if more than a bracket precedes `at` on its line. */
  place(at: number): string {
    return `line ${this.positions([at]).get(at)!.replace(':', ', column ')}`;
  }

  /** Maps each offset to `3` or `3:7`, as {@link place} does, in one pass over the text. */
  positions(offsets: readonly number[]): ReadonlyMap<number, string> {
    const { text } = this;
    const positions = new Map<number, string>();
    let line = 1;
    let lineStart = 0;
    let at = 0;
    for (const offset of offsets.toSorted((a, b) => a - b)) {
      for (; at < offset; at++) {
        const code = text.charCodeAt(at);
        if (code !== 10 && (code !== 13 || text.charCodeAt(at + 1) === 10)) continue;
        line++;
        lineStart = at + 1;
      }
      const isFirst = !/[^\s[(,]/.test(text.slice(lineStart, offset));
      positions.set(offset, isFirst ? `${line}` : `${line}:${offset - lineStart + 1}`);
    }
    return positions;
  }
}
