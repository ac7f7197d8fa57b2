/** Saves the visible content of a value at every depth, so that a change by the user's code can be undone. */
import { bytesOf, isObject, kindOf, tagOf } from './values.ts';

interface Content {
  readonly fields: readonly (readonly [key: string | symbol, field: PropertyDescriptor])[];
  /** What a built-in object holds outside its fields. A Map lists each key before its value. */
  readonly items: readonly unknown[];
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
    for (const [, { value }] of content.fields) if (isObject(value)) reached.add(value);
    for (const item of content.items) if (isObject(item)) reached.add(item);
  }
  return saved;
}

/** Gives each object its saved content again, and returns those that had changed. */
export function restoreFields(saved: SavedFields): object[] {
  const changed: object[] = [];
  for (const [object, content] of saved) {
    if (isSame(content, contentOf(object) ?? content)) continue;
    changed.push(object);
    // Deleting all fields first restores their order too.
    for (const key of keysOf(object)) Reflect.deleteProperty(object, key);
    for (const [key, field] of content.fields) Reflect.defineProperty(object, key, field);
    restoreItems(object, content.items);
  }
  return changed;
}

/** Returns null for an object that cannot be read, such as a revoked proxy. */
function contentOf(object: object): Content | null {
  try {
    return {
      fields: keysOf(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)!]),
      items: itemsOf(object),
    };
  } catch {
    return null;
  }
}

function isSame(a: Content, b: Content): boolean {
  return (
    a.fields.length === b.fields.length &&
    a.items.length === b.items.length &&
    a.fields.every(
      ([key, { value }], i) => key === b.fields[i]![0] && Object.is(value, b.fields[i]![1].value),
    ) &&
    a.items.every((item, i) => Object.is(item, b.items[i]))
  );
}

function keysOf(object: object): (string | symbol)[] {
  return ArrayBuffer.isView(object) ? [] : Reflect.ownKeys(object);
}

/** A subclass may override the methods of a collection, so this uses the built-in ones. */
function itemsOf(object: object): readonly unknown[] {
  const kind = kindOf(object);
  if (kind === 'Map') return [...Map.prototype.entries.call(object)].flat();
  if (kind === 'Set') return [...Set.prototype.values.call(object)];
  if (kind === 'bytes') return [...bytesOf(object)];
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
  } else if (kind === 'bytes') bytesOf(object).set(items as number[]);
  else if (tagOf(object) === 'Date') (object as Date).setTime(items[0] as number);
}
