/** The view: the part of a peer's state that invariants and debuggers can read. */
import type { Configuration, LogEntry, PeerId } from './log.ts';

/** The roles of a server. Coverage counters and recorded pages depend on this order. */
export const ROLES = ['follower', 'candidate', 'leader'] as const;
export type Role = (typeof ROLES)[number];

/** A read-only log. It holds entries at the indices `snapshotIndex + 1` to `lastIndex`. */
export interface LogView {
  /** Index and term of the snapshot's last entry; 0 and 0 without a snapshot. */
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  /** Index and term of the last entry; those of the snapshot if there are no entries. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The entry at `index`, or `undefined` outside `snapshotIndex + 1 .. lastIndex`. */
  entryAt(index: number): LogEntry | undefined;
  /** @internal The entries, by index, that a class has compacted in memory before writing that snapshot. */
  readonly compactedInMemory?: ReadonlyMap<number, LogEntry> | undefined;
}

/** What a leader knows about one follower. */
export interface ProgressView {
  /** Highest index known to be durable at the follower. */
  readonly matchIndex: number;
  /** Index of the next entry to send to the follower. */
  readonly nextIndex: number;
}

/**
 * The Raft state of one server. A state that has these members can serve as its own view.
 *
 * A server may start as a candidate or a leader, in a later term, or with a commit index above 0. A
 * follower or candidate may truncate its log in memory first, and on its disk later. That is allowed only
 * for entries of earlier terms which it has neither committed nor acknowledged in its current term.
 */
export interface PeerView {
  readonly role: Role;
  readonly term: number;
  /** The vote in `term`, or NONE. */
  readonly votedFor: PeerId;
  /** The leader of `term` as far as this peer knows, or NONE. */
  readonly leader: PeerId;
  /** The highest index that this server knows to be committed; 0 if none. */
  readonly commitIndex: number;
  /** Last index that the service has reported as applied. */
  readonly lastApplied: number;
  /** The configuration this peer uses. Default: the cluster's initial one. */
  readonly configuration?: Configuration | undefined;
  readonly log: LogView;
  /**
   * A leader's progress for each server, indexed by peer id; null for other roles. Slot 0 is
   * unused, and the leader's own slot describes its own disk.
   */
  readonly progress: readonly (ProgressView | null)[] | null;
  /**
   * Whether the server is collecting pre-votes; its `role` is then `follower`. It is read only with
   * the design `pre-candidates`.
   */
  readonly preCandidate?: boolean | undefined;
  /**
   * Whether the server measures a lease by counting ticks. Set it from the moment at which the count
   * starts, such as throughout a leadership. While it is set the server misses no tick: before any
   * other event it receives the ticks for the time that has provably passed, also after a pause. A
   * promise not to vote needs no such flag, because late ticks only prolong it.
   */
  readonly tickLease?: boolean | undefined;
  /**
   * Plain data that debuggers show as the server's state, for a peer whose real state they cannot
   * read. Do not modify the value afterwards. It has no influence on the run or its hash. See
   * `PeerConfig.diagnostics`.
   */
  readonly state?: unknown;
  /** @internal The server's own commit index, while `commitIndex` waits for a blocking write. */
  readonly hiddenCommit?: number | undefined;
  /**
   * Set while `log` is what a class has written, and its memory may be ahead of that. The lag is `seen` if the
   * class has acted on something unwritten, and `guessed` once that has left a mark on the history of the run.
   *
   * @internal
   */
  readonly lag?: 'possible' | 'seen' | 'guessed' | undefined;
  /** @internal The latest calls of `apply` with an index, by a class whose log is inferred. */
  readonly applies?: readonly ApplyCall[] | undefined;
  /** @internal For diagnostics, the index of the snapshot that a hosted server has stored, if `log` hides that. */
  readonly storedSnapshot?: number | undefined;
  /** @internal For diagnostics, the time since its start on a hosted server's own clock. */
  readonly clockUs?: number | undefined;
  /**
   * For an adapter that checks the invariants in `Peer.rules` from messages, because the view or the
   * disk shows too little: the first finding of one of them or of the invariants that it adds, or null.
   * Absent for any other peer.
   *
   * @internal
   */
  readonly finding?:
    | {
        readonly check: string;
        readonly code: string;
        readonly facts: object;
        readonly detail?: string | undefined;
        readonly advice?: string | undefined;
      }
    | null
    | undefined;
}

/** A call of `apply`, as the class has made it. @internal */
export interface ApplyCall {
  readonly index: number;
  /** It is undefined unless the class has passed a client's command. */
  readonly command: number | undefined;
  /** The index of the call before, or 0 at the start. It is unknown after `restore`, or a call without an index. */
  readonly previous: number | undefined;
}
