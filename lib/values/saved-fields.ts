/** Saves the visible content of a value at every depth, so that a change by the user's code can be undone. */
import { bytesOf, isObject, kindOf, tagOf, type Kind } from './values.ts';

export interface Content {
  readonly keys: readonly (string | symbol)[];
  readonly fields: readonly PropertyDescriptor[];
  /** What a built-in object holds outside its fields. A Map lists each key before its value. */
  readonly items: readonly unknown[];
  readonly bytes: Uint8Array | null;
}

export type SavedFields = ReadonlyMap<object, Content>;

/** Saves `root` and every object that its fields lead to. It calls no getter of a field. */
export function saveFields(root: object): SavedFields {
  const saved = new Map<object, Content>();
  const reached = new Set([root]);
  for (const object of reached) {
    const content = contentOf(object);
    if (content === null) continue;
    saved.set(object, content);
    for (const { value } of content.fields) if (isObject(value)) reached.add(value);
    for (const item of content.items) if (isObject(item)) reached.add(item);
  }
  return saved;
}

/**
 * Gives each object its saved content again. Returns the content that this has replaced, so restoring the
 * result repeats the changes.
 */
export function restoreFields(saved: SavedFields): SavedFields {
  const changes = new Map<object, Content>();
  for (const [object, content] of saved)
    if (hasChanged(object, content)) changes.set(object, contentOf(object) ?? content);
  // Views may share their bytes, so nothing is written until all have been read.
  for (const object of changes.keys()) {
    const { keys, fields, items, bytes } = saved.get(object)!;
    // Deleting all fields first restores their order too.
    for (const key of keysOf(object)) Reflect.deleteProperty(object, key);
    keys.forEach((key, i) => Reflect.defineProperty(object, key, fields[i]!));
    if (bytes === null) restoreItems(object, items);
    else bytesOf(object).set(bytes);
  }
  return changes;
}

/** Returns null for an object that cannot be read, such as a revoked proxy. */
export function contentOf(object: object): Content | null {
  try {
    const kind = kindOf(object);
    const keys = keysOf(object);
    const fields = keys.map((key) => Object.getOwnPropertyDescriptor(object, key));
    // A proxy may list a key that it cannot describe.
    if (!fields.every((field) => field !== undefined)) return null;
    return {
      keys,
      fields,
      items: itemsOf(object, kind),
      bytes: kind === 'bytes' ? bytesOf(object).slice() : null,
    };
  } catch {
    return null;
  }
}

/** An object that can no longer be read counts as unchanged, because it cannot be restored. */
export function hasChanged(object: object, { keys, fields, items, bytes }: Content): boolean {
  try {
    return !(
      isSameList(keys, keysOf(object)) &&
      keys.every((key, i) =>
        Object.is(fields[i]!.value, Object.getOwnPropertyDescriptor(object, key)!.value),
      ) &&
      (bytes === null
        ? isSameList(items, itemsOf(object, kindOf(object)))
        : isSameBytes(bytes, bytesOf(object)))
    );
  } catch {
    return false;
  }
}

function isSameList(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, i) => Object.is(item, b[i]));
}

/** Compares four bytes at a time, because a state may hold many. */
function isSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  const { length } = a;
  if (length !== b.length) return false;
  const left = new DataView(a.buffer, a.byteOffset);
  const right = new DataView(b.buffer, b.byteOffset);
  let i = 0;
  while (i + 4 <= length && left.getInt32(i, true) === right.getInt32(i, true)) i += 4;
  while (i < length && a[i] === b[i]) i++;
  return i === length;
}

function keysOf(object: object): (string | symbol)[] {
  if (ArrayBuffer.isView(object)) return [];
  // Freezing gives a Map or a Set hidden methods of its own, which are no part of its content.
  const kind = kindOf(object);
  const isCollection = kind === 'Map' || kind === 'Set';
  // In V8, these two calls together are faster than `Reflect.ownKeys`.
  const names = isCollection ? Object.keys(object) : Object.getOwnPropertyNames(object);
  const symbols = Object.getOwnPropertySymbols(object);
  return symbols.length === 0 ? names : [...names, ...symbols];
}

/** A subclass may override the methods of a collection, so this uses the built-in ones. */
function itemsOf(object: object, kind: Kind): readonly unknown[] {
  if (kind === 'Map') return [...Map.prototype.entries.call(object)].flat();
  if (kind === 'Set') return [...Set.prototype.values.call(object)];
  return kind === 'instance' && tagOf(object) === 'Date' ? [(object as Date).getTime()] : [];
}

function restoreItems(object: object, items: readonly unknown[]): void {
  const kind = kindOf(object);
  if (kind === 'Map') {
    Map.prototype.clear.call(object);
    for (let i = 0; i < items.length; i += 2)
      Map.prototype.set.call(object, items[i], items[i + 1]);
  } else if (kind === 'Set') {
    Set.prototype.clear.call(object);
    for (const item of items) Set.prototype.add.call(object, item);
  } else if (tagOf(object) === 'Date') (object as Date).setTime(items[0] as number);
}
