/** Reads events in JSON: objects one after another, as in JSON Lines, or in lists. */
import { isRecord } from '../../lib/arguments.ts';
import { describeValue } from '../../lib/errors.ts';
import { JsonScanner } from '../../lib/json-scanner.ts';
import { exactNumber, mapOf } from '../model/values.ts';
import { AN_EVENT, MAX_DEPTH, type EventListener, type Fields, type Source } from './source.ts';

/** The estimated memory of one parsed event. */
const MAX_EVENT_BYTES = 32 * 1024 * 1024;

/** How many characters one scanner checks. Their values take a small share of MAX_EVENT_BYTES. */
const RENEWAL_LENGTH = 64 * 1024;

/** Throws RaftSimError E_SYNTAX, E_TRUNCATED, E_KEY, E_TOO_DEEP, E_TOO_LARGE or E_SCHEMA. */
export function readJsonEvents(source: Source, onEvent: EventListener): void {
  const { text } = source;
  const read = (start: number, end: number): void => {
    source.checkLength(start, end);
    const json = text.slice(start, end);
    const event: unknown = JSON.parse(json);
    if (!isRecord(event)) throw source.error('E_SCHEMA', start, describeValue(event), AN_EVENT);
    const { process, type, f, key, value, index, time } = event as Fields;
    const mayRound = hasNumber(value) || hasNumber(key) || isUnsafe(process);
    const numerals = (mayRound ? numeralsOf(json) : undefined) as Fields | undefined;
    const fields: Fields = {
      process: exact(process, numerals?.process),
      type: exact(type, undefined),
      f: exact(f, undefined),
      key: exact(key, numerals?.key),
      value: exact(value, numerals?.value),
      index: exact(index, undefined),
      time: exact(time, undefined),
    };
    onEvent(fields, start);
  };
  let scanner = scannerOf(source);
  let scannedFrom = 0;
  /** Reads the event at `start`, and returns the offset of the next token. */
  const next = (start: number): number => {
    // A scanner remembers all field names and adds up all values, but its limits are for one event.
    if (start - scannedFrom > RENEWAL_LENGTH) [scanner, scannedFrom] = [scannerOf(source), start];
    const end = scanner.value(start);
    read(start, end);
    return scanner.skipSpace(end);
  };
  for (let at = scanner.skipSpace(0); at < text.length; at = scanner.skipSpace(at)) {
    // Concatenated files may each start with a byte order mark.
    if (text[at] === '\u{feff}') at++;
    else if (text[at] !== '[') at = next(at);
    else {
      at = scanner.skipSpace(at + 1);
      if (text[at] !== ']') at = next(at);
      while (text[at] === ',') at = next(scanner.skipSpace(at + 1));
      if (text[at] !== ']') throw source.unexpected(at, 'a comma or ]');
      at++;
    }
  }
}

/** Parses a text that is exactly one value. Throws as {@link readJsonEvents} does. */
export function readJsonValue(source: Source): unknown {
  scannerOf(source).document();
  return exact(JSON.parse(source.text), numeralsOf(source.text));
}

function scannerOf({ text, name }: Source): JsonScanner {
  return new JsonScanner(text, name, {
    depth: MAX_DEPTH,
    fields: Infinity,
    parsedBytes: MAX_EVENT_BYTES,
  });
}

function hasNumber(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'object' && value !== null);
}

function isUnsafe(value: unknown): boolean {
  return typeof value === 'number' && !Number.isSafeInteger(value);
}

/** A numeral of at most 15 digits and without an exponent survives the conversion to a double. */
const MAY_ROUND = /[0-9][eE]|[0-9.]{16}/;

/** Parses valid JSON again, with the text of each number. That is slow, so it returns undefined if none can have been rounded. */
function numeralsOf(json: string): unknown {
  if (!MAY_ROUND.test(json)) return undefined;
  return JSON.parse(json, (_, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' ? context!.source : value,
  );
}

/** Converts a parsed value. `numerals` is the same value from {@link numeralsOf}, or undefined. */
function exact(value: unknown, numerals: unknown): unknown {
  if (typeof value === 'number') {
    return typeof numerals === 'string' ? exactNumber(numerals) : value + 0;
  }
  if (typeof value !== 'object' || value === null) return value;
  const parts = numerals as Readonly<Record<string, unknown>> | undefined;
  if (Array.isArray(value)) return value.map((item, i) => exact(item, parts?.[i]));
  return mapOf(Object.entries(value).map(([name, item]) => [name, exact(item, parts?.[name])]));
}
