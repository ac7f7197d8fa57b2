/** The replicated log: entries, configurations and snapshots. All are immutable plain data. */

/** A server's id, from 1 to the cluster size. {@link NONE} means no server. */
export type PeerId = number;

/** The id 0, meaning no server, as in an empty `votedFor`. etcd/raft uses the same convention. */
export const NONE: PeerId = 0;

/** A value that a client wants replicated. It can be any plain data. */
export type Command = unknown;

/**
 * The cluster's membership (Ongaro's dissertation, chapter 4). In a joint configuration, every
 * decision needs a majority of `voters` and a majority of `outgoing`.
 */
export interface Configuration {
  readonly voters: readonly PeerId[];
  /** The old voters of a joint configuration; otherwise empty. */
  readonly outgoing: readonly PeerId[];
  /** Servers that receive the log but do not vote. */
  readonly learners: readonly PeerId[];
}

/** A log entry. Its index is its position in the log, counted from 1. */
export type LogEntry =
  | {
      readonly term: number;
      /** An entry without a kind is a command. */
      readonly kind?: 'command';
      readonly command: Command;
    }
  /** The entry that a new leader appends to commit the entries it inherited (Raft §8). */
  | { readonly term: number; readonly kind: 'noop'; readonly command?: never }
  /** A new configuration, in effect as soon as it is appended unless `Peer.design` says otherwise. */
  | {
      readonly term: number;
      readonly kind: 'config';
      readonly configuration: Configuration;
      /** Plain data for the peer's own use, such as the change in its own encoding. */
      readonly context?: unknown;
      readonly command?: never;
    };

/** The service state that replaces a prefix of the log (Raft §7). */
export interface Snapshot {
  /** The index and term of the last entry that the snapshot replaces. */
  readonly index: number;
  readonly term: number;
  /** The configuration as of `index`. Default: the cluster's initial one. */
  readonly configuration?: Configuration | undefined;
  /** Plain data for the peer's own use, such as the configuration in its own encoding. */
  readonly context?: unknown;
  /** The service's state, opaque to the peer. */
  readonly data: unknown;
}
