/**
 * The equivalent of `JSON.parse(JSON.stringify(value))` without the intermediate text, which is
 * several times as fast for small messages. Both sides of the realm boundary use it to create
 * objects of their own realm. Its variants also carry the values of boxes.ts.
 */
import { box, isBox, isBoxable, primitiveOf, unbox } from './boxes.ts';
import type { Json } from './runtime.ts';

/** Deeper values fall back to `JSON.stringify`, which also detects cycles. */
const MAX_DEPTH = 64;

/** What becomes of bytes and bigints, and of their boxes. */
interface Mode {
  readonly raw: ((value: Uint8Array | bigint) => unknown) | null;
  readonly boxed: ((value: object) => unknown) | null;
}

const AS_JSON: Mode = { raw: null, boxed: null };
const OUTWARD: Mode = { raw: box, boxed: null };
const INWARD: Mode = { raw: box, boxed: unbox };
const AS_PRIMITIVES: Mode = { raw: primitiveOf, boxed: primitiveOf };

/** Throws what `JSON.stringify` throws, as do the other copies. */
export const copyJson = (value: unknown): Json => copy(value, 0, AS_JSON);

/** Copies a value of a class for the simulator, with its bytes and bigints in boxes. */
export const copyOut = (value: unknown): Json => copy(value, 0, OUTWARD);

/** The inverse of {@link copyOut}. */
export const copyIn = (value: unknown): Json => copy(value, 0, INWARD);

/** Like {@link copyIn}, but returns a value that holds no bytes or bigints as it is. */
export const unboxed = (value: unknown): unknown =>
  holdsAny(value) ? copyIn(copyOut(value)) : value;

/** Replaces bytes and bigints by {@link primitiveOf} them, so that equal contents compare as equal. */
export const withPrimitives = (value: unknown): unknown =>
  holdsAny(value) ? copy(value, 0, AS_PRIMITIVES) : value;

function holdsAny(value: unknown, level = 0): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  if (level === MAX_DEPTH || isBoxable(value) || isBox(value)) return true;
  return Object.values(value).some((each) => holdsAny(each, level + 1));
}

function copy(value: unknown, level: number, mode: Mode): Json {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  // JSON has no -0 and no non-finite numbers.
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (typeof value === 'object' && level < MAX_DEPTH) {
    if (Array.isArray(value)) return copyArray(value, level + 1, mode);
    if (isPlain(value))
      return copyObject(value as Readonly<Record<string, unknown>>, level + 1, mode);
  }
  return mode.raw !== null && isBoxable(value)
    ? (mode.raw(value) as Json)
    : copyViaText(value, mode);
}

function copyViaText(value: unknown, { raw, boxed }: Mode): Json {
  if (raw === null) return JSON.parse(JSON.stringify(value)) as Json;
  // The holder still has a Buffer that `toJSON` has already converted.
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, field: unknown) {
    const original = typeof field === 'object' && isBoxable(this[key]) ? this[key] : field;
    return isBoxable(original) ? raw(original) : field;
  });
  if (boxed === null) return JSON.parse(text) as Json;
  return JSON.parse(text, (_, field: unknown) => (isBox(field) ? boxed(field) : field)) as Json;
}

function copyArray(list: readonly unknown[], level: number, mode: Mode): Json {
  if ('toJSON' in list) return copyViaText(list, mode);
  const result: Json[] = [];
  for (let i = 0; i < list.length; i++)
    result.push(isOmitted(list[i]) ? null : copy(list[i], level, mode));
  return result;
}

function copyObject(value: Readonly<Record<string, unknown>>, level: number, mode: Mode): Json {
  const result: Record<string, Json> = {};
  for (const key in value) {
    if (!Object.prototype.hasOwnProperty.call(value, key)) continue;
    const field = value[key];
    if (typeof field === 'string' && key[0] === '<' && mode.boxed !== null && isBox(value)) {
      return mode.boxed(value) as Json;
    }
    if (isOmitted(field)) {
      if (key === 'toJSON') return copyViaText(value, mode);
    } else if (key === '__proto__') {
      // Assigning this key would set the prototype.
      return copyViaText(value, mode);
    } else result[key] = copy(field, level, mode);
  }
  return result;
}

function isOmitted(value: unknown): boolean {
  return value === undefined || typeof value === 'function' || typeof value === 'symbol';
}

/** The prototype of the last plain object. Each realm has its own `Object.prototype`. */
let lastParent: unknown = null;

/** Whether JSON has just the fields of `value`, which may belong to any realm or class. */
function isPlain(value: object): boolean {
  const parent: unknown = Object.getPrototypeOf(value);
  if (parent === lastParent) return true;
  if ('toJSON' in value) return false;
  const isRoot = parent === null || Object.getPrototypeOf(parent) === null;
  if (!isRoot) return Object.prototype.toString.call(value) === '[object Object]';
  lastParent = parent;
  return true;
}
