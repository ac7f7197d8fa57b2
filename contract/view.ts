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
}

/** What a leader knows about one follower. */
export interface ProgressView {
  /** Highest index known to be durable at the follower. */
  readonly matchIndex: number;
  /** Index of the next entry to send to the follower. */
  readonly nextIndex: number;
}

/** The Raft state of one server. A state that has these members can serve as its own view. */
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
}
