import * as fc from 'fast-check';

/**
 * Joins `parts` lazily into the result of an arbitrary's `shrink`. fast-check 4 expects its own Stream.
 * Version 5 has no such class, and expects an iterator with the standard helpers.
 */
export function candidates<T>(...parts: readonly Iterable<T>[]): fc.Stream<T> {
  const all = (function* () {
    for (const part of parts) yield* part;
  })();
  const { Stream } = fc as Partial<typeof fc>;
  return Stream === undefined ? (all as unknown as fc.Stream<T>) : new Stream(all);
}
