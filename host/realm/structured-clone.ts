/**
 * The global `structuredClone` of a realm. The package `@ungap/structured-clone` cannot serve: it fills
 * the holes of arrays, separates the views of one buffer, and throws other errors.
 */
import { DOMException } from './dom-exception.ts';

type Copies = Map<unknown, unknown>;

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];
const UNCLONEABLE = /^\[object (?:Generator|Promise|Symbol|WeakMap|WeakSet|\w+ Iterator)\]$/;
const HIDDEN = { writable: true, configurable: true };

function refuse(what: string): never {
  throw new DOMException(`${what} could not be cloned`, 'DataCloneError');
}

function clone(value: unknown, copies: Copies): unknown {
  if (typeof value === 'function' || typeof value === 'symbol') refuse(`a ${typeof value}`);
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  const special = specialLike(value, copies);
  const copy = special ?? (Array.isArray(value) ? Object.assign([], { length: value.length }) : {});
  copies.set(value, copy);
  if (special === null) {
    for (const [key, item] of Object.entries(value)) {
      const own = clone(item, copies);
      // Assigning this key would set the prototype.
      if (key !== '__proto__') Reflect.set(copy, key, own);
      else Object.defineProperty(copy, key, { ...HIDDEN, enumerable: true, value: own });
    }
  } else if (value instanceof Map && copy instanceof Map) {
    for (const [key, item] of value) copy.set(clone(key, copies), clone(item, copies));
  } else if (value instanceof Set && copy instanceof Set) {
    for (const item of value) copy.add(clone(item, copies));
  } else if (value instanceof Error) {
    for (const key of ['cause', 'stack'] as const) {
      if (key in value)
        Object.defineProperty(copy, key, { ...HIDDEN, value: clone(value[key], copies) });
    }
  }
  return copy;
}

/** Copies a built-in object without its items. Returns null for one that consists of its members. */
function specialLike(value: object, copies: Copies): object | null {
  if (Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype) return null;
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof RegExp) return new RegExp(value);
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (value instanceof Error) {
    return new (ERRORS.find(({ name }) => name === value.name) ?? Error)(value.message);
  }
  if ([BigInt, Boolean, Number, String].some((each) => value instanceof each)) {
    return Object(value.valueOf()) as object;
  }
  if (ArrayBuffer.isView(value)) {
    const { buffer, byteOffset, byteLength } = value;
    const length = value instanceof DataView ? byteLength : (value as Uint8Array).length;
    const View = Reflect.get(globalThis, (value as Uint8Array)[Symbol.toStringTag]);
    return new View(clone(buffer, copies) as ArrayBuffer, byteOffset, length);
  }
  const tag = Object.prototype.toString.call(value);
  return UNCLONEABLE.test(tag) ? refuse(tag) : null;
}

export const createStructuredClone =
  (unsupported: (what: string) => never) =>
  (value: unknown, options?: { readonly transfer?: readonly unknown[] }): unknown =>
    options?.transfer?.length
      ? unsupported('globalThis.structuredClone(value, { transfer })')
      : clone(value, new Map());
