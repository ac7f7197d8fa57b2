/** Compares plain data without writing it as text. */
import { classesOf } from './instances.ts';
import { isCode, isObject, kindOf } from './values.ts';

/** Deeper values take the general traversal, which detects cycles. */
const MAX_QUICK_DEPTH = 64;

/** Returns null if the answer depends on more than lists, records and primitives. */
export function quicklySame(a: unknown, b: unknown, depth: number): boolean | null {
  if (a === b || (Number.isNaN(a) && Number.isNaN(b))) return true;
  if (!isObject(a) || !isObject(b)) return depth > 0 && isCode(a) && isCode(b) ? null : false;
  const kind = kindOf(a);
  if ((kind !== 'list' && kind !== 'record') || depth === MAX_QUICK_DEPTH) return null;
  if (kind === 'list' && classesOf(a, kind).length > 0) return null;
  const keys = Object.keys(a);
  if (kind !== kindOf(b) || keys.length !== Object.keys(b).length) return false;
  const left = a as Readonly<Record<string, unknown>>;
  const right = b as Readonly<Record<string, unknown>>;
  for (const key of keys) {
    const isSame = Object.hasOwn(right, key) && quicklySame(left[key], right[key], depth + 1);
    if (isSame !== true) return isSame;
  }
  return kind === 'record' || left['length'] === right['length'];
}
