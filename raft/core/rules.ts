/**
 * The decisions on which Raft's safety and liveness depend, each as a small, named, pure function.
 *
 * A peer is created with a set of these rules, so a variant or a planted bug can replace one rule
 * and nothing else. The handlers carry out the resulting writes, messages and timers.
 */
import { majorityOf, NONE, type LogView, type PeerId } from '../../contract/index.ts';
import { nextIndexAfterConflict } from '../log/conflict.ts';
import type { RaftLog } from '../log/log.ts';
import type { AppendEntries, AppendEntriesReply, LogEnd } from '../messages/messages.ts';
import { modernRules, type ModernRules } from './modern-rules.ts';

export interface Rules extends ModernRules {
  /** The number of votes needed among `peers` servers: more than half (Raft §5.2). */
  readonly quorumSize: (peers: number) => number;
  /**
   * Whether the candidate's log is at least as up-to-date as ours: it has a later last term, or the
   * same last term and at least our length (Raft §5.4.1).
   */
  readonly isLogUpToDate: (candidate: LogEnd, log: LogView) => boolean;
  /** One vote a term, first come first served; the same candidate may ask again (Raft §5.2). */
  readonly mayVoteFor: (votedFor: PeerId, candidate: PeerId) => boolean;
  /**
   * Whether moving from term `current` to `next` clears the vote: only if it is new (Raft §5.1).
   */
  readonly forgetsVote: (current: number, next: number) => boolean;
  /** Adds `voter` to the bit mask `votes`. A repeated vote changes nothing. */
  readonly addVote: (votes: number, voter: PeerId) => number;
  /** Whether a vote sent in `replyTerm` counts in `term`. */
  readonly isVoteCurrent: (replyTerm: number, term: number) => boolean;
  /** Whether term and vote must be written before this step reveals anything (Raft figure 2, persistent state). */
  readonly mustSaveHardState: (
    saved: { readonly term: number; readonly votedFor: PeerId },
    term: number,
    votedFor: PeerId,
  ) => boolean;

  /** Whether a request comes from the leader of the current term (Raft figure 2, AppendEntries rule 1). */
  readonly isLeaderCurrent: (requestTerm: number, term: number) => boolean;
  /**
   * The consistency check, which also applies to heartbeats (Raft §5.3). Entries covered by a
   * snapshot are committed, so they always match.
   */
  readonly matchesPrevious: (log: RaftLog, request: AppendEntries) => boolean;
  /** Whether our log holds the leader's entry of this index and term, so that it need not be written (rules 3 and 4). */
  readonly holdsEntry: (log: RaftLog, index: number, term: number) => boolean;
  /**
   * A follower's new commit index. It is limited by `lastNewIndex`, the request's last entry, and
   * not by the end of `log` (rule 5).
   */
  readonly commitIndexFrom: (leaderCommit: number, lastNewIndex: number, log: LogView) => number;
  /** Whether an acknowledgement or rejection sent in `replyTerm` says anything about the current leadership. */
  readonly isReplyCurrent: (replyTerm: number, term: number) => boolean;
  /**
   * The match index after an acknowledgement of `reported`. Replies can be reordered, so it must
   * never decrease.
   */
  readonly matchIndexAfter: (matchIndex: number, reported: number) => number;
  /** The next index to probe after a follower rejected a request (Raft §5.3). */
  readonly nextIndexAfterConflict: (log: RaftLog, reply: AppendEntriesReply) => number;

  /** The highest index that a majority holds, given every peer's durable match index in ascending order. */
  readonly quorumMatchIndex: (ascending: readonly number[]) => number;
  /** Only entries of the leader's own term are committed by counting replicas (Raft §5.4.2, figure 8). */
  readonly mayCommitByCounting: (entryTerm: number, term: number) => boolean;

  /** Whether the log may be compacted to `index`, which must have been applied (Raft §7). */
  readonly mayCompactTo: (index: number, lastApplied: number, log: LogView) => boolean;
  /** Whether the entry at `nextIndex`, the next one to send, has been compacted. */
  readonly needsSnapshot: (nextIndex: number, snapshotIndex: number) => boolean;
  /** Whether to resend a snapshot that has gone unanswered for this many heartbeats. */
  readonly resendsSnapshot: (heartbeats: number) => boolean;
  /** Whether a received snapshot is redundant, because all of it is already committed here. */
  readonly isSnapshotStale: (index: number, commitIndex: number) => boolean;
  /** Whether the entries after an installed snapshot are kept (Raft figure 13, rule 6). */
  readonly keepsSuffix: (log: RaftLog, snapshotIndex: number, snapshotTerm: number) => boolean;
}

/**
 * How many heartbeats a leader waits for the reply to a snapshot: long enough for a slow disk, but
 * short compared with an outage.
 */
const SNAPSHOT_PATIENCE = 3;

/** Raft as published. */
export const standardRules: Rules = {
  ...modernRules,
  quorumSize: majorityOf,
  isLogUpToDate: (candidate, log) =>
    candidate.lastLogTerm > log.lastTerm ||
    (candidate.lastLogTerm === log.lastTerm && candidate.lastLogIndex >= log.lastIndex),
  mayVoteFor: (votedFor, candidate) => votedFor === NONE || votedFor === candidate,
  forgetsVote: (current, next) => next > current,
  addVote: (votes, voter) => votes | (1 << (voter - 1)),
  isVoteCurrent: (replyTerm, term) => replyTerm === term,
  mustSaveHardState: (saved, term, votedFor) => term !== saved.term || votedFor !== saved.votedFor,

  isLeaderCurrent: (requestTerm, term) => requestTerm >= term,
  matchesPrevious: (log, { prevLogIndex, prevLogTerm }) =>
    prevLogIndex < log.snapshotIndex || log.termAt(prevLogIndex) === prevLogTerm,
  holdsEntry: (log, index, term) => log.termAt(index) === term,
  commitIndexFrom: (leaderCommit, lastNewIndex) => Math.min(leaderCommit, lastNewIndex),
  isReplyCurrent: (replyTerm, term) => replyTerm === term,
  matchIndexAfter: (matchIndex, reported) => Math.max(matchIndex, reported),
  nextIndexAfterConflict,

  quorumMatchIndex: (ascending) => ascending[(ascending.length - 1) >> 1]!,
  mayCommitByCounting: (entryTerm, term) => entryTerm === term,

  mayCompactTo: (index, lastApplied) => index <= lastApplied,
  needsSnapshot: (nextIndex, snapshotIndex) => nextIndex <= snapshotIndex,
  resendsSnapshot: (heartbeats) => heartbeats >= SNAPSHOT_PATIENCE,
  isSnapshotStale: (index, commitIndex) => index <= commitIndex,
  keepsSuffix: (log, snapshotIndex, snapshotTerm) => log.termAt(snapshotIndex) === snapshotTerm,
};

/** Number of votes in a set built by the standard {@link Rules.addVote}. */
export function countVotes(votes: number): number {
  let count = 0;
  for (let rest = votes; rest !== 0; rest &= rest - 1) count++;
  return count;
}
