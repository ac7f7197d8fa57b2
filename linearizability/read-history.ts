/** Parses Jepsen histories, in EDN or as JSON Lines. */
import { parseEDNString } from 'edn-data';
import { argumentsOf } from '../lib/arguments.ts';
import { describeValue, RaftSimError } from '../lib/errors.ts';
import type { Operation } from './model/operation.ts';
import type { RegisterInput } from './model/register.ts';

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const;

/** The process that injects faults in Jepsen. Its events are ignored. */
const NEMESIS = 'nemesis';

/**
 * Parses a history of register operations. `source` names the file in errors.
 *
 * @throws RaftSimError E_EMPTY, or E_SYNTAX or E_SCHEMA with the line number.
 *
 * @example
 * readHistory(readFileSync('history.edn', 'utf8'), 'history.edn');
 */
export function readHistory(text: string, source: string): readonly Operation<RegisterInput>[] {
  argumentsOf('readHistory').text('text', text);
  const lines = linesOf(text);
  const parse = text.trimStart().startsWith('{"') ? parseJson : parseEdn;
  const events = lines.flatMap(([line, number]) => {
    const event = parseEvent(parse(line, number, source), number, source);
    return event.process === NEMESIS ? [] : [event];
  });
  if (events.length === 0) {
    throw new RaftSimError('E_EMPTY', { source, found: 'no operations', expected: 'a history' });
  }
  return pairEvents(events, source);
}

/** Returns the numbered lines, without blank lines, comments and EDN's enclosing brackets. */
function linesOf(text: string): readonly (readonly [string, number])[] {
  return text.split('\n').flatMap((line, i) => {
    const content = line
      .trim()
      .replace(/^\[(?=[{#]|$)/, '')
      .replace(/^\]$|(?<=\})\]$/, '');
    return content === '' || content.startsWith(';') ? [] : [[content, i + 1] as const];
  });
}

function parseJson(line: string, number: number, source: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw syntaxError(source, number, 'JSON');
  }
}

function parseEdn(line: string, number: number, source: string): unknown {
  // The EDN parser accepts truncated input, so check for that here.
  if (!line.endsWith('}')) throw syntaxError(source, number, 'a map in EDN');
  try {
    const options = {
      mapAs: 'object',
      keywordAs: 'string',
      listAs: 'array',
      setAs: 'array',
    } as const;
    return plain(parseEDNString(line, options));
  } catch {
    throw syntaxError(source, number, 'a map in EDN');
  }
}

function syntaxError(source: string, number: number, expected: string): RaftSimError {
  const details = { source, path: `line ${number}`, found: 'something else', expected };
  return new RaftSimError('E_SYNTAX', details);
}

/** Converts EDN's records, big integers and symbols to JSON values. */
function plain(value: unknown): unknown {
  if (typeof value === 'bigint')
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  if ('tag' in value && 'val' in value) return plain(value.val);
  if ('sym' in value) return value.sym;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part)]));
}

function parseEvent(value: unknown, line: number, source: string): HistoryEvent {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw schemaError(
      source,
      { line },
      describeValue(value),
      'an event with process, type, f and value',
    );
  }
  const { process, type, f, value: about, key } = value as Readonly<Record<string, unknown>>;
  const known = TYPES.find((each) => each === type);
  if (process === NEMESIS) return { line, process, type: 'info', f: '', key, value: about };
  if (known === undefined)
    throw schemaError(source, { line }, `type ${describeValue(type)}`, TYPES.join(', '));
  if (typeof process !== 'number' && typeof process !== 'string') {
    throw schemaError(source, { line }, `process ${describeValue(process)}`, 'a number or a name');
  }
  return { line, process: String(process), type: known, f: String(f), key, value: about };
}

/** One line of a Jepsen history: the invocation or the completion of an operation. */
interface HistoryEvent {
  /** The line number, from 1. */
  readonly line: number;
  readonly process: string;
  /** `fail` means that the operation had no effect; `info` means that its outcome is unknown. */
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly key: unknown;
  readonly value: unknown;
}

type Begun = { readonly event: HistoryEvent; readonly at: number };

/**
 * Pairs invocations with completions. Throws RaftSimError E_SCHEMA for unmatched events and for
 * operations that a register does not support.
 *
 * If every value is a pair, as with `jepsen.independent`, the first element is the key.
 */
function pairEvents(
  events: readonly HistoryEvent[],
  source: string,
): readonly Operation<RegisterInput>[] {
  const isKeyed = arePairs(events);
  const open = new Map<string, Begun>();
  const operations: Operation<RegisterInput>[] = [];
  const finish = ({ event, at }: Begun, output: unknown, ended: number): void => {
    const input = inputOf(keyed(event, isKeyed), source);
    operations.push({ process: event.process, input, output, began: at, ended });
  };
  events.forEach((event, at) => {
    const begun = open.get(event.process);
    if (event.type === 'invoke') {
      if (begun !== undefined) {
        const expected = `process ${event.process} to complete the operation from line ${begun.event.line}`;
        throw schemaError(source, event, 'another invocation', expected);
      }
      open.set(event.process, { event, at });
      return;
    }
    if (begun === undefined) {
      throw schemaError(
        source,
        event,
        'a completion',
        `an earlier invocation by process ${event.process}`,
      );
    }
    open.delete(event.process);
    if (event.type === 'ok') finish(begun, outputOf(keyed(event, isKeyed)), at);
    else if (event.type === 'info') finish(begun, undefined, Infinity);
  });
  for (const begun of open.values()) finish(begun, undefined, Infinity);
  return operations;
}

function arePairs(events: readonly HistoryEvent[]): boolean {
  const others = events.filter(({ f }) => f !== 'cas');
  return (
    others.length > 0 && others.every(({ value }) => Array.isArray(value) && value.length === 2)
  );
}

function keyed(event: HistoryEvent, isKeyed: boolean): HistoryEvent {
  if (!isKeyed || !Array.isArray(event.value)) return event;
  const [key, value] = event.value as readonly unknown[];
  return { ...event, key, value };
}

function inputOf(event: HistoryEvent, source: string): RegisterInput {
  const { f, key, value } = event;
  const place = key === undefined ? {} : { key };
  switch (f) {
    case 'read':
    case 'get':
      return { ...place, f: 'read' };
    case 'write':
    case 'put':
      return { ...place, f: 'write', value };
    case 'append':
      return { ...place, f: 'append', value: String(value) };
    case 'cas': {
      if (!Array.isArray(value) || value.length !== 2) {
        throw schemaError(source, event, describeValue(value), 'the old value and the new one');
      }
      return { ...place, f: 'cas', from: value[0], to: value[1] };
    }
    default:
      throw schemaError(source, event, describeValue(f), 'read, write, append or cas');
  }
}

function outputOf({ f, value }: HistoryEvent): unknown {
  if (f === 'cas') return true;
  return f === 'read' || f === 'get' ? (value ?? null) : null;
}

function schemaError(
  source: string,
  { line }: Pick<HistoryEvent, 'line'>,
  found: string,
  expected: string,
): RaftSimError {
  return new RaftSimError('E_SCHEMA', { source, path: `line ${line}`, found, expected });
}
