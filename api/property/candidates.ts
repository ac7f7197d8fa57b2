import * as fc from 'fast-check';
import { unobserved } from '../../sim/peer/printing.ts';

/**
 * Joins `parts` lazily into the result of an arbitrary's `shrink`. fast-check 4 expects its own Stream.
 * Version 5 has no such class, and expects an iterator with the standard helpers. Finding a candidate
 * may run the peer, which must not print.
 */
export function candidates<T>(...parts: readonly Iterable<T>[]): IteratorObject<T> {
  const all = (function* () {
    for (const part of parts) {
      const iterator = part[Symbol.iterator]();
      const advance = (): IteratorResult<T> => unobserved(() => iterator.next());
      for (let next = advance(); next.done !== true; next = advance()) yield next.value;
    }
  })();
  const { Stream } = fc as { readonly Stream?: new (values: Iterator<T>) => IteratorObject<T> };
  return Stream === undefined ? all : new Stream(all);
}
