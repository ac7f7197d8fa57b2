/**
 * The equivalent of `JSON.parse(JSON.stringify(value))` without the intermediate text, which is
 * several times as fast for small messages. Both sides of the realm boundary use it to create
 * objects of their own realm.
 */
import type { Json } from './runtime.ts';

/** Deeper values fall back to `JSON.stringify`, which also detects cycles. */
const MAX_DEPTH = 64;

/** Throws what `JSON.stringify` throws. */
export function copyJson(value: unknown, level = 0): Json {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  // JSON has no -0 and no non-finite numbers.
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (typeof value === 'object' && level < MAX_DEPTH) {
    if (Array.isArray(value)) return copyArray(value, level + 1);
    if (isPlain(value)) return copyObject(value as Readonly<Record<string, unknown>>, level + 1);
  }
  return copyViaText(value);
}

function copyViaText(value: unknown): Json {
  return JSON.parse(JSON.stringify(value)) as Json;
}

function copyArray(list: readonly unknown[], level: number): Json {
  if ('toJSON' in list) return copyViaText(list);
  const copy: Json[] = [];
  for (let i = 0; i < list.length; i++)
    copy.push(isOmitted(list[i]) ? null : copyJson(list[i], level));
  return copy;
}

function copyObject(value: Readonly<Record<string, unknown>>, level: number): Json {
  const copy: Record<string, Json> = {};
  for (const key in value) {
    if (!Object.prototype.hasOwnProperty.call(value, key)) continue;
    const field = value[key];
    if (isOmitted(field)) {
      if (key === 'toJSON') return copyViaText(value);
    } else if (key === '__proto__') {
      // Assigning this key would set the prototype.
      return copyViaText(value);
    } else copy[key] = copyJson(field, level);
  }
  return copy;
}

function isOmitted(value: unknown): boolean {
  return value === undefined || typeof value === 'function' || typeof value === 'symbol';
}

/** The prototype of the last plain object. Each realm has its own `Object.prototype`. */
let lastParent: unknown = null;

/** Whether `value` is a plain object of any realm. */
function isPlain(value: object): boolean {
  const parent: unknown = Object.getPrototypeOf(value);
  if (parent === lastParent) return true;
  const isRoot = parent === null || Object.getPrototypeOf(parent) === null;
  if (!isRoot || 'toJSON' in value) return false;
  lastParent = parent;
  return true;
}
