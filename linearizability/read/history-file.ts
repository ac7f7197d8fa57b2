/** Reads a whole history file in any of its syntaxes. */
import { RaftSimError } from '../../lib/errors.ts';
import { isWrapped } from '../model/values.ts';
import { Calls } from './calls.ts';
import { readColumnEvents } from './columns.ts';
import { readEdnEvents, readEdnValue } from './edn.ts';
import { EdnScanner } from './edn-scanner.ts';
import { readJsonEvents, readJsonValue } from './json.ts';
import { inferKeys, type KeyLayout } from './keys.ts';
import { operationsOf, type ModelOperations } from './operations.ts';
import type { Order } from './order.ts';
import { Source, type EventListener } from './source.ts';

export interface ReadOptions {
  /** Where the keys are. Default: inferred, and a history that fits two layouts is rejected. */
  readonly keys?: KeyLayout | undefined;
  /** What orders the events. Default: the file, and an `index` that decreases is rejected. */
  readonly order?: Order | undefined;
  /** Rejects a history whose check is estimated to need more heap, in bytes. Default: no limit. */
  readonly memoryBytes?: number | undefined;
}

/** The operations are in the order of the file, whatever `ReadOptions.order` says. */
export type HistoryFile = ModelOperations & {
  readonly source: Source;
  readonly calls: Calls;
  readonly keys: KeyLayout;
  /** The number of lines of a log that hold other messages than events. */
  readonly otherLines: number;
};

/**
 * `name` names the file in errors.
 *
 * @throws RaftSimError E_EMPTY, E_ENCODING, E_SYNTAX, E_TRUNCATED, E_KEY, E_SCHEMA, E_TOO_DEEP or
 * E_TOO_LARGE, and nothing else.
 */
export function readHistoryFile(
  text: string,
  name: string,
  options: ReadOptions = {},
): HistoryFile {
  const source = new Source(text.startsWith('\u{feff}') ? text.slice(1) : text, name);
  if (text.slice(0, 100).includes('\0')) {
    const found = 'zero bytes, as in a binary file or UTF-16 without a byte order mark';
    const hint = "Jepsen's own binary files cannot be read; use history.edn.";
    throw new RaftSimError('E_ENCODING', { source: name, found, expected: 'text', hint });
  }
  const calls = new Calls(source, options.order === undefined, options.memoryBytes ?? Infinity);
  const onEvent: EventListener = (fields, at) => calls.add(fields, at);
  let otherLines = 0;
  const syntax = syntaxOf(source.text);
  if (syntax === 'json') readJsonEvents(source, onEvent);
  else if (syntax === 'edn') readEdnEvents(source, onEvent);
  else otherLines = readColumnEvents(source, onEvent);
  if (calls.all.length === 0 && calls.ignored === 0) throw emptyHistory(name);
  const keys = options.keys ?? inferKeys(source, calls);
  return { ...operationsOf(source, calls, keys), source, calls, keys, otherLines };
}

export function emptyHistory(source: string): RaftSimError {
  return new RaftSimError('E_EMPTY', { source, found: 'no operations', expected: 'a history' });
}

/** The start of a map decides: in JSON, a string and a colon that does not start a keyword. */
function syntaxOf(text: string): 'json' | 'edn' | 'columns' {
  const start = text.search(/[^\s,[(]/);
  if (start < 0) return 'edn';
  const head = text.slice(start, start + 1_000);
  if (/^\{\s*"[^"]*"\s*(?:$|:(?![a-z])|:(?:true|false|null)\b)|^\/[/*]/.test(head)) return 'json';
  return /^[{#;\])]/.test(head) ? 'edn' : 'columns';
}

/**
 * Parses one value in JSON or EDN, as given on a command line. A bare word is a string, because the
 * shell removes quotes, and so is the empty text. Throws as {@link readHistoryFile} does.
 */
export function readValue(text: string, name: string): unknown {
  if (text.trim() === '') return text;
  const source = new Source(text, name);
  try {
    return readJsonValue(source);
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
  }
  const scanner = new EdnScanner(source);
  const value = readEdnValue(scanner);
  if (isWrapped(value) && '$symbol' in value) return text;
  if (scanner.peek(0) !== '') throw scanner.unexpected('one value');
  return value;
}
