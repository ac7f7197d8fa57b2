/**
 * Assertions that cite the rule of the Raft paper or the dissertation on which a branch relies.
 *
 * They assert only what a single server can guarantee, whatever other servers do and whichever
 * `Rules` it uses. Cluster-wide properties, such as at most one leader per term, are checked by the
 * simulator's invariants.
 */

/** A peer has reached an impossible state. The message cites the violated rule. */
export class RaftAssertionError extends Error {
  constructor(rule: string) {
    super(rule);
    this.name = 'RaftAssertionError';
  }
}

/** Throws a {@link RaftAssertionError} that cites `rule`, a literal, unless `holds`. */
export function assert(holds: boolean, rule: string): asserts holds {
  if (!holds) throw new RaftAssertionError(rule);
}
