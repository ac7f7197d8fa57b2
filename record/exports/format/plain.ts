/**
 * A canonical JSON encoding of messages and commands, for the formats of other programs: equal
 * values give equal text. A value that JSON cannot hold becomes an object with a single key that begins with
 * `#`. JSON numbers are integers; other numbers are encoded as text.
 */
import { isMap, isSet } from '../../../lib/values/values.ts';

export type Plain =
  | null
  | boolean
  | number
  | string
  | readonly Plain[]
  | { readonly [key: string]: Plain };

/** Readers reject deeper nesting, longer strings and objects with more fields. */
const MAX_DEPTH = 40;
const MAX_FIELDS = 100;
/** The longest piece of a string, in UTF-16 units. An escaped unit takes up to six characters. */
const PIECE = 1_500;

const UNSAFE_KEY = /^(#|__proto__$|constructor$|prototype$)/;

/**
 * Encodes any value. Cycles and excessive nesting become `{"#deep":true}`, and functions
 * `{"#function":true}`.
 */
export function plainOf(value: unknown, depth = 0): Plain {
  switch (typeof value) {
    case 'string':
      return textOf(value);
    case 'boolean':
      return value;
    case 'number':
      return Number.isSafeInteger(value) && !Object.is(value, -0)
        ? value
        : { '#number': Object.is(value, -0) ? '-0' : String(value) };
    case 'bigint':
      return { '#bigint': textOf(value.toString()) };
    case 'symbol':
    case 'function':
      return { '#function': true };
    default:
      if (value === null) return null;
      if (value === undefined) return { '#undefined': true };
      return depth >= MAX_DEPTH ? { '#deep': true } : objectOf(value, depth + 1);
  }
}

function textOf(text: string): Plain {
  if (text.length <= PIECE) return text;
  const pieces: string[] = [];
  for (let at = 0; at < text.length; at += PIECE) pieces.push(text.slice(at, at + PIECE));
  return { '#text': pieces };
}

function objectOf(value: object, depth: number): Plain {
  if (Array.isArray(value)) return Array.from(value, (item) => plainOf(item, depth));
  if (isMap(value)) {
    return {
      '#map': sorted(Array.from(value, ([a, b]) => [plainOf(a, depth), plainOf(b, depth)])),
    };
  }
  if (isSet(value)) return { '#set': sorted(Array.from(value, (a) => plainOf(a, depth))) };
  const keys = Object.keys(value).sort();
  const field = (key: string): Plain =>
    plainOf((value as Readonly<Record<string, unknown>>)[key], depth);
  const isSimple =
    keys.length <= MAX_FIELDS && keys.every((key) => !UNSAFE_KEY.test(key) && key.length <= PIECE);
  return isSimple
    ? Object.fromEntries(keys.map((key) => [key, field(key)]))
    : { '#object': keys.map((key) => [textOf(key), field(key)]) };
}

function sorted(items: readonly Plain[]): Plain[] {
  return items
    .map((item) => ({ item, text: JSON.stringify(item) }))
    .sort((a, b) => (a.text < b.text ? -1 : Number(a.text > b.text)))
    .map(({ item }) => item);
}
