/**
 * A remark that was not observed in the run at hand, such as a possible reason for a violation or a
 * remedy. It never changes a run, a verdict or the identity of a failure.
 */
export interface ReportNote {
  /** The kind of note, such as `inferred-claims`. It stays the same between versions. */
  readonly code: string;
  /** One or more sentences. Their wording may change between versions. */
  readonly text: string;
}

/**
 * An error of hosted code, with a guess about its reason. The identities of stored failures contain the
 * whole message, so that ends with the guess. A report prints the two apart.
 */
export class NotedError extends Error {
  readonly observed: string;
  readonly note: ReportNote;

  /** `guess` is a clause. */
  constructor(observed: string, code: string, guess: string) {
    super(`${observed}; ${guess}`);
    this.observed = observed;
    this.note = { code, text: `${guess[0]!.toUpperCase()}${guess.slice(1)}.` };
  }
}
