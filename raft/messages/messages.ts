/**
 * Raft's messages (figures 2 and 13 of the paper), as immutable plain data.
 *
 * Each type has one constructor function, so that all its messages share a hidden class. Messages
 * omit the sender and the receiver, which the simulator knows. Snapshots are sent whole, not in
 * chunks.
 */
import type { LogEntry, RequestId, Snapshot } from '../../contract/peer.ts';

/** Where a candidate's log ends (Raft §5.4.1). */
export interface LogEnd {
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

/** A candidate asks for a vote (Raft §5.2). */
export interface RequestVote extends LogEnd {
  readonly type: 'RequestVote';
  readonly term: number;
  /** Whether the election is part of a transfer, which no voter ignores (Dissertation §4.2.3). */
  readonly transfer: boolean;
}

export interface RequestVoteReply {
  readonly type: 'RequestVoteReply';
  readonly term: number;
  readonly voteGranted: boolean;
}

/** A server asks whether it would get a vote in the next term (Dissertation §9.6). */
export interface PreVote extends LogEnd {
  readonly type: 'PreVote';
  /** The sender's current term, not the next one. A lagging receiver adopts it. */
  readonly term: number;
}

export interface PreVoteReply {
  readonly type: 'PreVoteReply';
  readonly term: number;
  readonly granted: boolean;
}

/** A leader asks the receiver to start an election at once (Dissertation §3.10). */
export interface TimeoutNow {
  readonly type: 'TimeoutNow';
  readonly term: number;
}

/** A follower requests the index that a client's read must reflect (Dissertation §6.4). */
export interface ReadIndex {
  readonly type: 'ReadIndex';
  readonly term: number;
  readonly id: RequestId;
}

export interface ReadIndexReply {
  readonly type: 'ReadIndexReply';
  readonly term: number;
  readonly id: RequestId;
  /** The read index, or {@link REFUSED} if the sender cannot provide one. */
  readonly index: number;
}

/** A leader replicates entries, or asserts its leadership with none (Raft §5.3). */
export interface AppendEntries {
  readonly type: 'AppendEntries';
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: number;
  /** The number of heartbeat rounds that the leader has started for reads (Dissertation §6.4). */
  readonly round: number;
}

/** Answer to {@link AppendEntries}: either an acknowledgement up to `matchIndex`, or a rejection with a hint. */
export interface AppendEntriesReply {
  readonly type: 'AppendEntriesReply';
  readonly term: number;
  readonly success: boolean;
  /** On success: the follower durably holds the leader's log up to here. Otherwise 0. */
  readonly matchIndex: number;
  /** On a log mismatch: the rejected `prevLogIndex`. 0 on success, or if the term was outdated. */
  readonly rejectedIndex: number;
  /** On a log mismatch: where the follower's entries of `conflictTerm` begin, or the end of its log + 1. */
  readonly conflictIndex: number;
  /** On a log mismatch: the follower's term at `rejectedIndex`, or 0 if its log is too short. */
  readonly conflictTerm: number;
  /** The same as in the request. */
  readonly round: number;
  /**
   * Whether the follower grants a lease: it will support no other candidate for the minimum
   * election timeout (Dissertation §6.4.1).
   */
  readonly isPromise: boolean;
}

/** A leader sends a snapshot in place of entries that it has compacted (Raft §7). */
export interface InstallSnapshot {
  readonly type: 'InstallSnapshot';
  readonly term: number;
  readonly snapshot: Snapshot;
}

export interface InstallSnapshotReply {
  readonly type: 'InstallSnapshotReply';
  readonly term: number;
  /** The follower durably holds the leader's log up to here; 0 if the term was outdated. */
  readonly matchIndex: number;
}

export type RaftMessage =
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | PreVote
  | PreVoteReply
  | TimeoutNow
  | ReadIndex
  | ReadIndexReply;

export function requestVote(
  term: number,
  lastLogIndex: number,
  lastLogTerm: number,
  transfer = false,
): RequestVote {
  return { type: 'RequestVote', term, lastLogIndex, lastLogTerm, transfer };
}

export function preVote(term: number, lastLogIndex: number, lastLogTerm: number): PreVote {
  return { type: 'PreVote', term, lastLogIndex, lastLogTerm };
}

export function preVoteReply(term: number, granted: boolean): PreVoteReply {
  return { type: 'PreVoteReply', term, granted };
}

export function timeoutNow(term: number): TimeoutNow {
  return { type: 'TimeoutNow', term };
}

/** The read index of a rejected read. */
export const REFUSED = -1;

export function readIndex(term: number, id: RequestId): ReadIndex {
  return { type: 'ReadIndex', term, id };
}

export function readIndexReply(term: number, id: RequestId, index: number): ReadIndexReply {
  return { type: 'ReadIndexReply', term, id, index };
}

export function requestVoteReply(term: number, voteGranted: boolean): RequestVoteReply {
  return { type: 'RequestVoteReply', term, voteGranted };
}

export function appendEntries(
  term: number,
  prevLogIndex: number,
  prevLogTerm: number,
  entries: readonly LogEntry[],
  leaderCommit: number,
  round = 0,
): AppendEntries {
  return { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit, round };
}

function appendEntriesReply(
  term: number,
  success: boolean,
  matchIndex: number,
  rejectedIndex: number,
  conflictIndex: number,
  conflictTerm: number,
  round: number,
  isPromise: boolean,
): AppendEntriesReply {
  return {
    type: 'AppendEntriesReply',
    term,
    success,
    matchIndex,
    rejectedIndex,
    conflictIndex,
    conflictTerm,
    round,
    isPromise,
  };
}

/** "I hold your log up to `matchIndex`." */
export function appendAccepted(
  term: number,
  matchIndex: number,
  round = 0,
  isPromise = false,
): AppendEntriesReply {
  return appendEntriesReply(term, true, matchIndex, 0, 0, 0, round, isPromise);
}

/** "My log does not contain your entry at `rejectedIndex`; look again at `conflictIndex`." */
export function appendConflict(
  term: number,
  rejectedIndex: number,
  conflictIndex: number,
  conflictTerm: number,
  round = 0,
): AppendEntriesReply {
  return appendEntriesReply(
    term,
    false,
    0,
    rejectedIndex,
    conflictIndex,
    conflictTerm,
    round,
    false,
  );
}

/** "Your term is over." Says nothing about the log. */
export function appendOutdated(term: number): AppendEntriesReply {
  return appendEntriesReply(term, false, 0, 0, 0, 0, 0, false);
}

export function installSnapshot(term: number, snapshot: Snapshot): InstallSnapshot {
  return { type: 'InstallSnapshot', term, snapshot };
}

export function installSnapshotReply(term: number, matchIndex: number): InstallSnapshotReply {
  return { type: 'InstallSnapshotReply', term, matchIndex };
}
