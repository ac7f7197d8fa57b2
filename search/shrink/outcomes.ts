/** Remembers the outcomes of short candidates, because about a third of them repeat an earlier one. */

/** A longer candidate rarely recurs, and its outcome takes much memory. */
const MAX_LENGTH = 64;
const MAX_OUTCOMES = 2_000;

export class Outcomes<T> {
  private readonly known = new Map<string, T>();
  private readonly valueIds = new Map<unknown, number>();

  /**
   * Returns the outcome of a candidate of `length` decisions or goals, and calls `run` only if it is
   * unknown. `describe` returns all that the outcome depends on.
   */
  of(length: number, describe: () => unknown, run: () => T): T {
    if (length > MAX_LENGTH) return run();
    const { known } = this;
    if (known.size === MAX_OUTCOMES) for (const map of [known, this.valueIds]) map.clear();
    return known.getOrInsertComputed(this.keyOf(describe()), run);
  }

  /** The user's commands and requests need not be JSON data, and stored operations may be many, so they are compared by reference. */
  private keyOf(candidate: unknown): string {
    const { valueIds } = this;
    return JSON.stringify(
      candidate,
      function (this: Record<string, unknown>, name, value: unknown) {
        if (name !== 'command' && name !== 'request' && name !== 'operations') return value;
        return valueIds.getOrInsert(this[name], valueIds.size);
      },
    );
  }
}
