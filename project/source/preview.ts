/**
 * Prints a value in the middle of the user's step. It runs no getter, proxy trap, iterator or `toJSON` of
 * theirs, which neither lib/value-text.ts nor Node's `inspect` can promise.
 */
import { types } from 'node:util';

/** Returns about `width` characters. `…` stands for the rest. */
export function preview(value: unknown, width: number): string {
  if (typeof value === 'string') {
    const length = Math.max(width, 24);
    return JSON.stringify(value.slice(0, length)) + (value.length > length ? '…' : '');
  }
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function') return '<function>';
  if (typeof value !== 'object' || value === null) return String(value);
  if (types.isProxy(value)) return '<proxy>';
  const member = (key: string | number, left: number): string => {
    const found = Object.getOwnPropertyDescriptor(value, key);
    return found?.get === undefined ? preview(found?.value, left) : '<getter>';
  };
  if (Array.isArray(value)) {
    // A short list of numbers, such as one of servers, takes less space than its abbreviation.
    const isShort =
      value.length <= 7 &&
      Object.keys(value).every((key) => typeof dataOf(value, key) === 'number');
    const rest = `… ${value.length} in all`;
    return `[${list(Array.prototype.keys.call(value), member, isShort ? Infinity : width, rest)}]`;
  }
  if (types.isTypedArray(value))
    return `[${list(Uint8Array.prototype.keys.call(value), member, width)}]`;
  if (types.isSet(value)) return `Set{${list(Set.prototype.values.call(value), preview, width)}}`;
  if (types.isMap(value)) {
    const entry = (pair: unknown[], left: number): string =>
      pair.map((each) => preview(each, left)).join(': ');
    return `Map{${list(Map.prototype.entries.call(value), entry, width)}}`;
  }
  if (types.isDate(value)) return `Date(${Date.prototype.getTime.call(value)})`;
  if (types.isNativeError(value)) return `Error(${member('message', width)})`;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (dataOf(prototype, 'then') !== undefined) return '<promise>';
  const name = dataOf(dataOf(prototype, 'constructor'), 'name');
  const field = (key: string, left: number): string => `${key}: ${member(key, left - key.length)}`;
  return `${typeof name === 'string' && name !== 'Object' ? name : ''}{${list(Object.keys(value), field, width)}}`;
}

function dataOf(holder: unknown, key: string): unknown {
  if (holder == null || types.isProxy(holder)) return undefined;
  return Object.getOwnPropertyDescriptor(holder, key)?.value;
}

function list<T>(
  items: Iterable<T>,
  print: (item: T, width: number) => string,
  width: number,
  rest = '…',
): string {
  let text = '';
  for (const item of items) {
    if (text !== '') text += ', ';
    if (text.length + 4 >= width) return text + rest;
    // One item must not take all the space, and a cycle must end.
    text += print(item, (width - text.length) / 2);
  }
  return text;
}
