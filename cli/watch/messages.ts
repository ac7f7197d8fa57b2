/** How the process of `fuzz --watch` and the process of one round communicate. */

/** Marks the process of a round. It holds JSON: the id of the `parent`, and a `temporary` directory. */
export const ROUND_VARIABLE = 'RAFT_SIM_WATCH_ROUND';

/** A round gets `prepare` at most once, and then one `start`. */
export type Order =
  | { readonly type: 'prepare' }
  | { readonly type: 'start'; readonly args: readonly string[] };

/** What a round has found out. Each message adds some members. All paths are absolute. */
export interface RoundFacts {
  /** The files that the peer is known to depend on. It is present once the user's code has loaded. */
  readonly inputs?: readonly string[];
  /** The files and directories that the round writes. It is present once the options are accepted. */
  readonly outputs?: readonly string[];
  /** The exit code of the campaign. Code under test that ends the process does not send one. */
  readonly verdict?: number;
}

/** The key keeps our messages apart from any that the user's code sends. */
export interface RoundMessage {
  readonly raftSim?: RoundFacts;
}
