/**
 * The encoding of a user's values in schedules and traces. A value that JSON holds exactly is stored as it is.
 * Any other becomes `{ "$devalue": TEXT }`. The library devalue writes that text, and as a string it is within
 * a file's limits on names, fields and depth.
 *
 * A file holds no code, so an instance of a class is stored as a plain object with its fields, and functions
 * and symbols are left out. The field `inexact` then names the first such part.
 */
import { defaultStringifyOperations, parse, stringify } from 'devalue';
import type { ParseOptions, StringifyOperations as Writing } from 'devalue';
import { describeValue, RaftSimError } from '../errors.ts';
import { classesOf, classNameOf, whileReading } from './instances.ts';
import { isReadAsJson } from './value-text.ts';
import { bytesOf, isCode, isObject, kindOf, partsOf, tagOf } from './values.ts';

/** JSON that {@link loadValue} turns into a value. */
export type StoredValue = null | boolean | number | string | object;

interface Encoded {
  readonly $devalue: string;
  readonly inexact?: string;
}

/** These limits leave room for the file around the value. */
const MAX_JSON_DEPTH = 16;
const MAX_JSON_FIELDS = 1_000;
const RESERVED_NAMES = new Set(['$devalue', '__proto__', 'constructor', 'prototype']);

/** Encodes any value, and never throws. The result may be `value` itself, so neither may be changed. */
export function storeValue(value: unknown): StoredValue {
  let inexact: string | undefined;
  // devalue asks for the type of each part first.
  const typeOf: Writing['typeOf'] = (part: unknown) => {
    inexact ??= lossIn(part);
    return isCode(part) ? 'undefined' : defaultStringifyOperations.typeOf(part);
  };
  try {
    return whileReading(() => {
      if (isJson(value, 0)) return value as StoredValue;
      const text = stringify(value, REDUCERS, { operations: { ...WRITING, typeOf } });
      return { $devalue: text, ...(inexact && { inexact }) };
    });
  } catch {
    return { $devalue: stringify(undefined), inexact: 'a value that is too deep or unreadable' };
  }
}

/**
 * Decodes the result of {@link storeValue}, and may return `stored` itself. Where there is no Buffer, as in a
 * browser, a Uint8Array takes its place.
 *
 * @throws RaftSimError E_SCHEMA if the encoding is corrupt. It names the file `source` and the `path` in it.
 */
export function loadValue(stored: StoredValue, source = 'a stored value', path = ''): unknown {
  if (!isEncoded(stored)) return stored;
  try {
    if (typeof stored.$devalue !== 'string') throw new Error('the encoding is not a string');
    return parse(stored.$devalue, REVIVERS, READING);
  } catch (cause) {
    const found = describeValue(stored.$devalue);
    const expected = 'a value as raft-sim encodes it';
    throw new RaftSimError('E_SCHEMA', { source, path, found, expected, cause });
  }
}

/** Names the first part that was not stored exactly, such as `an instance of Money`, or is null. */
export function inexactPartOf(stored: StoredValue): string | null {
  return isEncoded(stored) && typeof stored.inexact === 'string' ? stored.inexact : null;
}

function isEncoded(stored: StoredValue): stored is Encoded {
  return isObject(stored) && Object.hasOwn(stored, '$devalue');
}

function isJson(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (!isObject(value)) return value === null || ['string', 'boolean'].includes(typeof value);
  if (depth === MAX_JSON_DEPTH || classesOf(value).length > 0 || hasOtherFields(value))
    return false;
  if (Array.isArray(value)) return Array.from(value).every((item) => isJson(item, depth + 1));
  if (kindOf(value) !== 'record' || Object.getPrototypeOf(value) === null) return false;
  const fields = Object.entries(value);
  return (
    fields.length <= MAX_JSON_FIELDS &&
    fields.every(([name, child]) => !RESERVED_NAMES.has(name) && isJson(child, depth + 1))
  );
}

/** Whether an object has fields that are not stored: hidden ones of a record, or named ones of a built-in. */
function hasOtherFields(value: object): boolean {
  if (ArrayBuffer.isView(value)) return false;
  const names = Object.keys(value);
  if (Array.isArray(value)) return !/^\d+$/.test(names.at(-1) ?? '0');
  return names.length !== (kindOf(value) === 'record' ? Reflect.ownKeys(value).length : 0);
}

/** Describes a value if the encoding loses something of it. Its parts are examined separately. */
function lossIn(value: unknown): string | undefined {
  if (!isObject(value)) return isCode(value) ? `a ${typeof value}` : undefined;
  if (classesOf(value).length > 0 || tagOf(value) === 'Error')
    return `an instance of ${classNameOf(value) || 'a class'}`;
  if (hasOtherFields(value)) return 'an object with hidden or extra fields';
  return kindOf(value) === 'record' ? lossIn(Object.values(value).find(isCode)) : undefined;
}

/** devalue refuses the name `__proto__`, so it and its longer forms are stored with one more underscore. */
const PROTO_NAME = /^_*__proto__$/;

function realName(stored: string | number): string | number {
  return typeof stored === 'string' && PROTO_NAME.test(stored) ? stored.slice(1) : stored;
}

const REDUCERS = {
  Buffer: (value: unknown) =>
    ArrayBuffer.isView(value) && classNameOf(value) === 'Buffer' && bytesOf(value).slice().buffer,
  toJSON: (value: unknown) =>
    isObject(value) && tagOf(value) !== 'Date' && isReadAsJson(value) && [(value as Date).toJSON()],
};

declare const Buffer: { from(bytes: ArrayBuffer): Uint8Array } | undefined;

const REVIVERS = {
  Buffer(bytes: ArrayBuffer): Uint8Array {
    if (tagOf(bytes) !== 'ArrayBuffer') throw new Error('a Buffer has no bytes');
    return typeof Buffer === 'undefined' ? new Uint8Array(bytes) : Buffer.from(bytes);
  },
  toJSON: ([result]: unknown[]) => result,
};

/** These make devalue write an instance as a record, and a view without the rest of its buffer. */
const WRITING: Partial<Writing> = {
  isThenable: () => false,
  tagOf(value: object) {
    const isBuiltIn = !['record', 'instance'].includes(kindOf(value));
    return isBuiltIn || ['Date', 'RegExp'].includes(tagOf(value)) ? tagOf(value) : 'Object';
  },
  shapeOf: (value: object) => ({
    kind: Object.getPrototypeOf(value) === null ? 'null-proto' : 'plain',
    keys: (partsOf(value) as [string, unknown][])
      .filter(([, child]) => !isCode(child))
      .map(([name]) => name.replace(PROTO_NAME, '_$&')),
  }),
  get: (value: object, name): unknown => Reflect.get(value, realName(name)),
  viewInfo(view: ArrayBufferView) {
    const { buffer, byteLength } = bytesOf(view).slice();
    return { buffer, byteOffset: 0, byteLength, bufferByteLength: byteLength };
  },
};

const READING: ParseOptions = {
  operations: {
    set(target: object, name: string | number, value: unknown) {
      const field = { value, writable: true, enumerable: true, configurable: true };
      Object.defineProperty(target, realName(name), field);
    },
  },
};
