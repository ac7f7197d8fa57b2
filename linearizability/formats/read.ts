/** Reads the text of a history: Jepsen's EDN, or the same as one JSON text a line. */
import { parseEDNString } from 'edn-data';
import { describeValue, RaftSimError } from '../../lib/errors.ts';
import type { Operation } from '../model/operation.ts';
import type { RegisterInput } from '../model/register.ts';
import { misfit, operationsOf, type HistoryEvent } from './events.ts';
import { argumentsOf } from '../../lib/arguments.ts';

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const;

/** What is not about the object, such as the faults that a test injects. */
const OUTSIDE = 'nemesis';

/**
 * The operations in `text`, which `source` names in errors. Throws RaftSimError: E_EMPTY, E_SYNTAX or E_SCHEMA with the line.
 *
 * @example
 * readHistory('{"process":1,"type":"invoke","f":"write","value":3}\n{"process":1,"type":"ok","f":"write","value":3}', 'mine');
 */
export function readHistory(text: string, source: string): readonly Operation<RegisterInput>[] {
  argumentsOf('readHistory').text('text', text);
  const lines = linesOf(text);
  const parse = text.trimStart().startsWith('{"') ? parseJson : parseEdn;
  const events = lines.flatMap(([line, number]) => {
    const event = eventOf(parse(line, number, source), number, source);
    return event.process === OUTSIDE ? [] : [event];
  });
  if (events.length === 0) {
    throw new RaftSimError('E_EMPTY', { source, found: 'no operations', expected: 'a history' });
  }
  return operationsOf(events, source);
}

/** Lines with their numbers, without empty ones and without the brackets that EDN may have around all. */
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
  // The parser takes what is cut off for complete.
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

/** What the parser has objects for that JSON does not know: records, large integers, symbols. */
function plain(value: unknown): unknown {
  if (typeof value === 'bigint')
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  if ('tag' in value && 'val' in value) return plain(value.val);
  if ('sym' in value) return value.sym;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part)]));
}

function eventOf(value: unknown, line: number, source: string): HistoryEvent {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw misfit(
      source,
      { line },
      describeValue(value),
      'an event with process, type, f and value',
    );
  }
  const { process, type, f, value: about, key } = value as Readonly<Record<string, unknown>>;
  const known = TYPES.find((each) => each === type);
  if (process === OUTSIDE) return { line, process, type: 'info', f: '', key, value: about };
  if (known === undefined)
    throw misfit(source, { line }, `type ${describeValue(type)}`, TYPES.join(', '));
  if (typeof process !== 'number' && typeof process !== 'string') {
    throw misfit(source, { line }, `process ${describeValue(process)}`, 'a number or a name');
  }
  return { line, process: String(process), type: known, f: String(f), key, value: about };
}
