/**
 * Something that a passing campaign does not cover. The summary of a pass names every caveat, and
 * prints the remedy of the first that has one.
 *
 * @internal
 */
export interface Caveat {
  /** A few words that follow "Not tested", such as `power losses (the code never syncs)`. */
  readonly what: string;
  /** What the user can do to cover it, as an imperative clause of at most 85 characters. */
  readonly remedy?: string | undefined;
}
