/** Copies objects with some members replaced, including class instances. */

/** Like `{ ...given, ...members }`, but includes inherited members and binds methods to `given`. */
export function withMembers<T extends object>(given: T, members: Partial<T>): T {
  const copy: Record<string, unknown> = {};
  // Stop at Object.prototype, which may belong to another realm.
  for (let from = given as object | null; from !== null && !Object.hasOwn(from, 'isPrototypeOf');) {
    for (const name of Object.getOwnPropertyNames(from)) {
      if (name === 'constructor' || name in copy) continue;
      const member: unknown = Reflect.get(given, name);
      copy[name] = typeof member === 'function' ? member.bind(given) : member;
    }
    from = Object.getPrototypeOf(from) as object | null;
  }
  return { ...copy, ...members } as T;
}
