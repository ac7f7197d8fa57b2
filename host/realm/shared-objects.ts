/** Finds out whether a guest has changed the objects that all servers of a context share. */

type Fields = Record<PropertyKey, unknown>;

/** An object, and what it held at first. */
interface Original {
  /** Precedes the names of its members. */
  readonly path: string;
  readonly owner: Fields;
  readonly parent: unknown;
  readonly isExtensible: boolean;
  readonly allKeys: readonly PropertyKey[];
  /** The keys whose members can change. */
  readonly keys: readonly PropertyKey[];
  /** The value of each of those, or its getter. */
  readonly values: readonly unknown[];
  readonly isAccessor: readonly boolean[];
}

/** Whether a member is a function that is no constructor. Most built-in objects are such. */
export function isMethod(member: unknown): boolean {
  return typeof member === 'function' && !Object.hasOwn(member, 'prototype');
}

function getterOf(owner: object, key: PropertyKey): unknown {
  return Reflect.getOwnPropertyDescriptor(owner, key)?.get;
}

/** The constant members include the `caller` of a function, which V8 looks for on the stack. */
function canChange(owner: object, key: PropertyKey): boolean {
  const { configurable = true, writable = false } =
    Reflect.getOwnPropertyDescriptor(owner, key) ?? {};
  return configurable || writable;
}

/**
 * Records `roots` by name, and the objects that can be reached from them through members that
 * `isSkipped` does not exclude. Returns a function that names a member that has since been changed,
 * added or deleted, or returns null. That takes about a microsecond for each object.
 */
export function watchObjects(
  roots: Readonly<Record<string, object>>,
  isSkipped: (member: unknown, owner: object) => boolean = () => false,
): () => string | null {
  const paths = new Map<unknown, string>();
  const add = (path: string, value: unknown): void => {
    if (Object(value) === value && !paths.has(value)) paths.set(value, `${path}.`);
  };
  for (const [path, value] of Object.entries(roots)) add(path, value);
  const originals: Original[] = [];
  for (const [owner, path] of paths as Map<Fields, string>) {
    const allKeys = Reflect.ownKeys(owner);
    const memberOf = (key: PropertyKey): unknown => getterOf(owner, key) ?? owner[key];
    for (const key of allKeys) {
      const member = memberOf(key);
      if (!isSkipped(member, owner)) add(path + String(key), member);
    }
    const keys = allKeys.filter((key) => canChange(owner, key));
    const isAccessor = keys.map((key) => getterOf(owner, key) !== undefined);
    const values = keys.map(memberOf);
    const [parent, isExtensible] = [Reflect.getPrototypeOf(owner), Object.isExtensible(owner)];
    originals.push({ path, owner, parent, isExtensible, allKeys, keys, values, isAccessor });
  }
  return () => {
    for (const original of originals) {
      const key = changedKey(original);
      if (key !== undefined) return original.path + String(key);
    }
    return null;
  };
}

function changedKey({
  owner,
  parent,
  isExtensible,
  allKeys,
  keys,
  values,
  isAccessor,
}: Original): PropertyKey | undefined {
  for (let at = 0; at < keys.length; at++) {
    const key = keys[at]!;
    if (!Object.is(isAccessor[at] ? getterOf(owner, key) : owner[key], values[at])) return key;
  }
  if (Object.getPrototypeOf(owner) !== parent) return '__proto__';
  if (Object.isExtensible(owner) !== isExtensible) return '[[Extensible]]';
  const now = Reflect.ownKeys(owner);
  return now.length > allKeys.length ? now.find((key) => !allKeys.includes(key)) : undefined;
}
