/** Pairs each invocation with its completion, and rejects events that contradict each other. */
import { isSame } from '../model/operation.ts';
import { briefValue, isWrapped, nameOf } from '../model/values.ts';
import { AN_EVENT, type Fields, type Source } from './source.ts';

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const;

const SYNONYMS = new Map([
  ['get', 'read'],
  ['put', 'write'],
]);

/** The functions of the supported models. */
export const FUNCTIONS: ReadonlySet<string> = new Set(['read', 'write', 'append', 'cas', 'txn']);

export const MAX_EVENTS = 10_000_000;

/** The estimated heap bytes of an event and of a value, from reading up to the end of the check. */
const BYTES = { event: 300, value: 16, collection: 120 };

/** An operation as the file gives it, before its key and its model are known. */
export interface Call {
  readonly process: string;
  readonly f: string;
  /** The `key` field of either event. */
  key: unknown;
  readonly value: unknown;
  /** `fail` means that it had no effect; `info`, that its outcome is unknown or it did not end. */
  outcome: 'ok' | 'fail' | 'info';
  /** The value of an `ok`. */
  result: unknown;
  /** The numbers of its events among those of all clients. `ended` is -1 if it did not end. */
  readonly began: number;
  ended: number;
}

export class Calls {
  /** In order of invocation. */
  readonly all: Call[] = [];
  /** For each event of a client: its offset in the text, and its time or NaN. */
  readonly offsets: number[] = [];
  readonly times: number[] = [];
  /** The number of events of processes that are not clients. */
  ignored = 0;
  private readonly source: Source;
  private readonly checksIndex: boolean;
  private readonly open = new Map<string, Call>();
  private bytesLeft: number;
  private lastIndex = -Infinity;
  private lastIndexAt = 0;

  constructor(source: Source, checksIndex: boolean, memoryBytes: number) {
    this.source = source;
    this.checksIndex = checksIndex;
    this.bytesLeft = memoryBytes;
  }

  /** Adds the event at offset `at`. Throws RaftSimError E_SCHEMA or E_TOO_LARGE. */
  add(fields: Fields, at: number): void {
    const process = this.processOf(fields, at);
    if (process.toLowerCase() === 'nemesis') {
      this.ignored++;
      return;
    }
    const typeName = nameOf(fields.type);
    const type = TYPES.find((each) => each === typeName);
    if (type === undefined) {
      const found =
        typeName === null ? describe('type', fields.type) : `type ${briefValue(typeName)}`;
      throw this.reject(at, found, TYPES.join(', '));
    }
    const name = nameOf(fields.f);
    const f = name === null ? null : (SYNONYMS.get(name) ?? name);
    const call = this.open.get(process);
    if (call === undefined && !isClient(fields.process, type, f)) {
      this.ignored++;
      return;
    }
    this.checkIndex(fields.index, at);
    if (type !== 'invoke') this.complete(call, process, type, f, fields, at);
    else if (call !== undefined) {
      const expected = `process ${process} to complete the operation from ${this.placeOf(call)}`;
      throw this.reject(at, 'another invocation', expected);
    } else if (f === null) throw this.reject(at, describe('f', fields.f), 'the name of a function');
    else {
      const { key, value } = fields;
      const began = this.offsets.length;
      const added: Call = {
        process,
        f,
        key,
        value,
        outcome: 'info',
        result: undefined,
        began,
        ended: -1,
      };
      this.all.push(added);
      this.open.set(process, added);
    }
    this.offsets.push(at);
    this.times.push(timeOf(fields.time));
    this.charge(
      BYTES.event + bytesOf(process) + bytesOf(f) + bytesOf(fields.key) + bytesOf(fields.value),
      at,
    );
  }

  private complete(
    call: Call | undefined,
    process: string,
    outcome: Call['outcome'],
    f: string | null,
    fields: Fields,
    at: number,
  ): void {
    if (call === undefined) {
      throw this.reject(at, 'a completion', `an earlier invocation by process ${process}`);
    }
    if (fields.f !== undefined && fields.f !== null && f !== call.f) {
      const expected = `that of ${briefValue(call.f)} from ${this.placeOf(call)}`;
      throw this.reject(at, `the completion of ${briefValue(fields.f)}`, expected);
    }
    const { key = null } = fields;
    if (key !== null && (call.key ?? null) !== null && !isSame(key, call.key)) {
      const expected = `key ${briefValue(call.key)}, as at ${this.placeOf(call)}`;
      throw this.reject(at, `key ${briefValue(key)}`, expected);
    }
    if (key !== null) call.key = key;
    call.outcome = outcome;
    call.ended = this.offsets.length;
    if (outcome === 'ok') call.result = fields.value;
    this.open.delete(process);
  }

  private processOf({ process, type, f }: Fields, at: number): string {
    if (typeof process === 'number') return String(process);
    if (isWrapped(process) && '$number' in process) return process.$number;
    const name = nameOf(process);
    if (name !== null) return name;
    if (process === undefined && type === undefined && f === undefined) {
      const hint = 'A history is a sequence or a list of events, with nothing around it.';
      throw this.source.error('E_SCHEMA', at, 'a map without these fields', AN_EVENT, hint);
    }
    throw this.reject(at, describe('process', process), 'a number or a name');
  }

  private checkIndex(index: unknown, at: number): void {
    if (typeof index !== 'number' || !this.checksIndex) return;
    if (index < this.lastIndex) {
      throw this.source.error(
        'E_SCHEMA',
        at,
        `index ${index} after index ${this.lastIndex} at ${this.source.place(this.lastIndexAt)}`,
        'events in the order in which they happened',
        'Sort the events by index, or say what gives their order: --order time or --order file.',
      );
    }
    this.lastIndex = index;
    this.lastIndexAt = at;
  }

  private charge(bytes: number, at: number): void {
    if (this.offsets.length > MAX_EVENTS) {
      const found = `more than ${MAX_EVENTS} events`;
      throw this.source.error('E_TOO_LARGE', at, found, `at most ${MAX_EVENTS}`);
    }
    this.bytesLeft -= bytes;
    if (this.bytesLeft >= 0) return;
    const found = 'more events than fit in memory';
    throw this.source.error('E_TOO_LARGE', at, found, 'a shorter history', HEAP_HINT);
  }

  /** Where a call was invoked, such as `line 3`. */
  placeOf({ began }: Call): string {
    return this.source.place(this.offsets[began]!);
  }

  private reject(at: number, found: string, expected: string): Error {
    return this.source.error('E_SCHEMA', at, found, expected);
  }
}

export const HEAP_HINT = 'NODE_OPTIONS=--max-old-space-size=8192 gives Node a larger heap.';

/**
 * Whether an event that completes nothing belongs to a client. In Jepsen only integers are clients,
 * and other processes log `info` events. Other programs name their clients, so a name is ignored
 * only where that cannot hide an operation.
 */
function isClient(process: unknown, type: string, f: string | null): boolean {
  const name = nameOf(process);
  if (name === null || /^[0-9]+$/.test(name)) return true;
  if (/nemesis/i.test(name)) return type !== 'info' && FUNCTIONS.has(f ?? '');
  return type !== 'info' || FUNCTIONS.has(f ?? '');
}

function describe(field: string, value: unknown): string {
  return value === undefined ? `no ${field}` : `${field} ${briefValue(value)}`;
}

/** Rounding a large time may make it equal to another, but never reverses their order. */
function timeOf(time: unknown): number {
  if (typeof time === 'number') return time;
  if (!isWrapped(time)) return typeof time === 'string' ? instantOf(time) : Number.NaN;
  if ('$tagged' in time) return timeOf(time.$tagged[1]);
  return '$number' in time ? Number(time.$number) : Number.NaN;
}

/** Parses RFC 3339, in milliseconds with their fraction. */
function instantOf(text: string): number {
  const [, seconds, fraction = '0', zone = 'Z'] =
    /^([0-9-]{10}T[0-9:]{8})(\.[0-9]+)?(Z|[+-][0-9:]{5})?$/.exec(text) ?? [];
  return seconds === undefined ? Number.NaN : Date.parse(seconds + zone) + 1_000 * Number(fraction);
}

function bytesOf(value: unknown): number {
  if (typeof value === 'string') return BYTES.value + 2 * value.length;
  if (typeof value !== 'object' || value === null) return BYTES.value;
  let bytes = BYTES.collection;
  if (Array.isArray(value)) for (const item of value) bytes += bytesOf(item);
  else
    for (const [name, item] of Object.entries(value))
      bytes += BYTES.collection + bytesOf(name) + bytesOf(item);
  return bytes;
}
