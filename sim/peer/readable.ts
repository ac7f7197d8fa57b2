/** Finds a value that cannot be read in the step that returns it, and not in the one that receives it. */
import type { Effect } from '../../contract/peer.ts';
import { exactKey } from '../../lib/values/value-text.ts';
import {
  isCode,
  isObject,
  isPlain,
  kindOf,
  partsOf,
  pathTo,
  ValueError,
} from '../../lib/values/values.ts';
import { structuralDigest } from '../node/commands.ts';
import { hasToJson } from '../../lib/values/instances.ts';

/** Throws ValueError if a message has no digest, or if entries or a snapshot cannot be read. */
export function requireReadable(effects: readonly Effect[]): void {
  try {
    for (let i = 0; i < effects.length; i++) {
      const effect = effects[i]!;
      const type = effect?.type;
      if (type === 'send') {
        if (isPlain(effect.message)) continue;
        structuralDigest(effect.message, `effects[${i}].message`);
        refuseCode(effect.message, `effects[${i}].message`);
      } else if (type === 'appendEntries' || type === 'apply') isPlain(effect.entries);
      else if (type === 'saveSnapshot' || type === 'applySnapshot') isPlain(effect.snapshot);
    }
  } catch (error) {
    refuseUnreadable(effects, 'effects');
    throw error;
  }
}

/** No network carries a function or a symbol. Methods are exempt, and so is the service's snapshot. */
function refuseCode(value: unknown, path: string): void {
  if (isCode(value)) throw new ValueError(path, `a ${typeof value}`);
  if (!isObject(value) || hasToJson(value) || ('digest' in value && 'state' in value)) return;
  const kind = kindOf(value);
  if (kind === 'bytes') return;
  for (const [key, child] of partsOf(value, kind))
    if (kind !== 'instance' || typeof child !== 'function') refuseCode(child, pathTo(path, key));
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
