/** What the properties of one test file remember of each other. */

/** Each key is what a test has given to a property, such as a peer or a configuration. */
let memories = new WeakMap<object, Map<Memory<unknown>, unknown>>();

/** One kind of fact that is remembered for each tested object. */
export class Memory<V> {
  /** Returns the value for `tested`, which is `initial` at the first call. */
  of(tested: object, initial: V): V {
    return memories.getOrInsert(tested, new Map()).getOrInsert(this, initial) as V;
  }
}

/** A runner that loads this module only once must call this between two test files. */
export function forgetProperties(): void {
  memories = new WeakMap();
}
