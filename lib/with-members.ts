/** Copies objects with some members replaced, including class instances. */

const hiddenMembers = new WeakMap<object, Readonly<Record<string, unknown>>>();

/** Adds members that a spread does not copy. `withMembers` keeps them hidden and unbound. */
export function addHiddenMembers<T extends object>(
  target: T,
  members: Readonly<Record<string, unknown>>,
): T {
  hiddenMembers.set(target, members);
  for (const [name, value] of Object.entries(members)) {
    if (!Object.hasOwn(target, name))
      Object.defineProperty(target, name, { value, writable: true });
  }
  return target;
}

/** Like `{ ...given, ...members }`, but includes inherited members and binds methods to `given`. */
export function withMembers<T extends object>(given: T, members: Partial<T>): T {
  const copy: Record<string, unknown> = {};
  let hidden: Record<string, unknown> | undefined;
  // Stop at Object.prototype, which may belong to another realm.
  for (let from = given as object | null; from !== null && !Object.hasOwn(from, 'isPrototypeOf');) {
    for (const name of Object.getOwnPropertyNames(from)) {
      if (name === 'constructor' || name in copy) continue;
      const member: unknown = Reflect.get(given, name);
      if (member !== undefined && member === hiddenMembers.get(from)?.[name]) {
        (hidden ??= {})[name] = member;
        continue;
      }
      copy[name] = typeof member === 'function' ? member.bind(given) : member;
    }
    from = Object.getPrototypeOf(from) as object | null;
  }
  const result = { ...copy, ...members } as T;
  return hidden === undefined ? result : addHiddenMembers(result, hidden);
}
