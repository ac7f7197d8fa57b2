/**
 * The copies of a class's fields that its host has put into a view. Identities and `serverAt` depend on what
 * they omit, such as Dates and bytes, so displays copy the fields again.
 */
export const roughCopies = new WeakSet<object>();

/** Registers such a copy, and returns it. */
export function asRough(copy: unknown): unknown {
  if (typeof copy === 'object' && copy !== null) roughCopies.add(copy);
  return copy;
}
