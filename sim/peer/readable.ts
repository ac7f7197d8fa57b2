/** Finds a value that cannot be read in the step that returns it, and not in the one that receives it. */
import type { Effect } from '../../contract/peer.ts';
import { exactKey } from '../../lib/value-text.ts';
import { isObject, partsOf, pathTo } from '../../lib/values.ts';
import { structuralDigest } from '../node/commands.ts';

const MAX_QUICK_DEPTH = 8;

/** Throws ValueError if a message has no digest, or if entries or a snapshot cannot be read. */
export function requireReadable(effects: readonly Effect[]): void {
  try {
    for (let i = 0; i < effects.length; i++) {
      const effect = effects[i]!;
      const type = effect?.type;
      if (type === 'send') {
        if (!isSimple(effect.message, 0)) structuralDigest(effect.message, `effects[${i}].message`);
      } else if (type === 'appendEntries' || type === 'apply') isSimple(effect.entries, 0);
      else if (type === 'saveSnapshot' || type === 'applySnapshot') isSimple(effect.snapshot, 0);
    }
  } catch (error) {
    refuseUnreadable(effects, 'effects');
    throw error;
  }
}

/** Whether a value holds only lists, records and primitives. This is much quicker than a digest. */
function isSimple(value: unknown, depth: number): boolean {
  if (!isObject(value)) return typeof value !== 'function' && typeof value !== 'symbol';
  if (depth === MAX_QUICK_DEPTH) return false;
  if (Array.isArray(value)) return value.every((item) => isSimple(item, depth + 1));
  for (const key in value) {
    if (typeof value[key as never] !== 'number' && !isSimple(value[key as never], depth + 1))
      return false;
  }
  return value.constructor === Object;
}

/** Throws ValueError for the first part of `value` that throws when it is read, if there is one. */
export function refuseUnreadable(value: unknown, path: string, seen = new Set<unknown>()): void {
  if (!isObject(value) || seen.has(value)) return;
  seen.add(value);
  let parts;
  try {
    parts = partsOf(value);
  } catch {
    return void exactKey(value, path);
  }
  for (const [key, child] of parts) refuseUnreadable(child, pathTo(path, key), seen);
}
