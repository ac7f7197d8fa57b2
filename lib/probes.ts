/**
 * Connects the probes in a hosted class's code to the tracer that finds its source lines. Only a run
 * that is repeated for a report has probes.
 */

/** Where a probe is: in a function's first statement, before another, after one, or in a `return`. */
export type ProbeKind = 'enter' | 'before' | 'after' | 'return';

export interface ProbeListener {
  /** A server of the script `path` gets an input. `findState` returns its Raft state or a copy. */
  begin(path: string, findState: () => object | null): void;
  /**
   * `line` and `column` are those of a statement in the script, from 1. `self` returns its `this`.
   * `values` are the parameters, the variable that it declared, or the result.
   */
  probe(
    kind: ProbeKind,
    line: number,
    column: number,
    self: () => unknown,
    values: readonly unknown[],
  ): void;
  /** The guest has called a method of its port or disk. */
  call(method: string, values: readonly unknown[]): void;
  /**
   * Returns a token for the guest's line that is running. If none is, returns undefined, or with
   * `mayHaveEnded` the token of the last line that ran.
   */
  locate(mayHaveEnded: boolean): unknown;
}

/** What one repetition of a run shares with the servers that it starts. */
export interface ProbeChannel {
  /** Set by a host when it starts a server whose code has probes. */
  isConnected: boolean;
  /** The tracer of the current step, or null if that step is not traced. */
  listener: ProbeListener | null;
}
