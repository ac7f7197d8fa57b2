/** Copies a mutable state as `serverAt` and `Recording.ownStateIn` return it, without its private class fields. */
import type { PeerMessage } from '../contract/peer.ts';
import { commonPrefix, isLongList } from '../lib/arrays.ts';
import { isMap, isSet, tagOf } from '../lib/values/values.ts';
import { CapturedLog } from '../sim/peer/mutable/captured-view.ts';
import type { Memento } from '../sim/peer/mutable/replaying-peer.ts';
import { isEntry, isLog } from '../sim/node/values.ts';
import type { StateCopies } from './state-copies.ts';

/** Longer byte arrays are raw memory, and only their size is shown. */
const MAX_BYTES = 256;

export function copyOfFields<S, M extends PeerMessage>(
  copies: StateCopies<S, M>,
  memento: Memento<S, M>,
): unknown {
  const { view } = memento;
  const copy = copies.of(memento, 'fields', (state) => deepCopy(state, new Map()));
  const { log } = copy as { readonly log?: unknown };
  // Reuse the view's log if it is equal, so that it is not shown twice; see `isShown`.
  const isShown = log instanceof CapturedLog && CapturedLog.of(log, view.log) === view.log;
  return isShown ? { ...(copy as object), log: view.log } : copy;
}

/** The last copy of each long list, and the items at its start that cannot change. */
const lastCopies = new WeakMap<object, { readonly fixed: unknown[]; readonly copy: unknown[] }>();

/** Copies only the items that may have changed since the last copy of the same list. */
function copyLongList(list: readonly unknown[], copies: Map<object, unknown>): unknown[] {
  const { fixed, copy: last } = lastCopies.get(list) ?? { fixed: [], copy: [] };
  fixed.length = commonPrefix(list, fixed);
  if (fixed.length === list.length && last.length === list.length) return last;
  const copy = last.slice(0, fixed.length).concat(list.slice(fixed.length));
  copies.set(list, copy);
  for (let i = fixed.length; i < copy.length; i++) {
    const item = list[i];
    if (fixed.length === i && (Object.isFrozen(item) || isEntry(item as object))) fixed.push(item);
    copy[i] = deepCopy(item, copies);
  }
  lastCopies.set(list, { fixed, copy });
  return copy;
}

/**
 * Copies a value without functions or prototypes. `copies` maps the objects copied so far, to
 * preserve sharing and cycles.
 */
function deepCopy(value: unknown, copies: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null || isEntry(value)) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  const add = <T>(copy: T): T => {
    copies.set(value, copy);
    return copy;
  };
  if (isLog(value)) return add(CapturedLog.of(value, null));
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) {
    const { byteLength } = value;
    if (byteLength > MAX_BYTES || !(value instanceof Uint8Array)) return `${byteLength} bytes`;
    return add(value.slice());
  }
  if (tagOf(value) === 'Date') return (value as Date).toJSON();
  if (isLongList(value)) return copyLongList(value, copies);
  if (Array.isArray(value)) {
    const copy: unknown[] = add([]);
    for (const item of value) copy.push(deepCopy(item, copies));
    return copy;
  }
  if (isMap(value)) {
    const copy = add(new Map<unknown, unknown>());
    for (const [key, item] of value) copy.set(deepCopy(key, copies), deepCopy(item, copies));
    return copy;
  }
  if (isSet(value)) {
    const copy = add(new Set<unknown>());
    for (const item of value) copy.add(deepCopy(item, copies));
    return copy;
  }
  const copy: Record<string, unknown> = add({});
  for (const [name, child] of Object.entries(value)) {
    if (typeof child !== 'function') copy[name] = deepCopy(child, copies);
  }
  return copy;
}
