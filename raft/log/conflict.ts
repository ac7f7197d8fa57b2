/**
 * Backtracking (Raft §5.3, end): a rejection names the term it met and where that term begins, so that the leader skips a whole
 * term at a time. Terms never decrease along a log, hence the binary searches.
 *
 * That takes a rejection for each term of the follower's that the leader does not know. With hints of both sides it takes one for
 * most logs: logs agree nowhere in front of an entry of a later term than the other's (etcd-io/etcd#11964).
 */
import {
  appendConflict,
  type AppendEntries,
  type AppendEntriesReply,
} from '../messages/messages.ts';
import type { RaftLog } from './log.ts';

/** A follower's rejection of a request whose predecessor at `prevLogIndex` is not in its log. */
export function conflictReply(
  term: number,
  log: RaftLog,
  { prevLogIndex, round }: AppendEntries,
): AppendEntriesReply {
  const { lastIndex } = log;
  if (prevLogIndex > lastIndex) return appendConflict(term, prevLogIndex, lastIndex + 1, 0, round);
  const conflictTerm = log.termAt(prevLogIndex);
  const start = firstIndexFromTerm(log, conflictTerm, prevLogIndex);
  return appendConflict(term, prevLogIndex, start, conflictTerm, round);
}

/**
 * Where the leader tries next: behind its own last entry of the conflicting term if it has any before the rejected
 * place, else where that term begins at the follower. Never behind the rejected place, so that probing ends.
 */
export function nextIndexAfterConflict(log: RaftLog, reply: AppendEntriesReply): number {
  const { rejectedIndex, conflictIndex, conflictTerm } = reply;
  if (conflictTerm > 0) {
    const next = firstIndexFromTerm(log, conflictTerm + 1, rejectedIndex);
    if (log.termAt(next - 1) === conflictTerm) return next;
  }
  return Math.min(conflictIndex, rejectedIndex);
}

/** The same rejection with a hint: the follower's last entry up to there whose term is not later than the leader's. */
export function hintReply(
  term: number,
  log: RaftLog,
  { prevLogIndex, prevLogTerm, round }: AppendEntries,
): AppendEntriesReply {
  const end = Math.min(prevLogIndex, log.lastIndex) + 1;
  const next = firstIndexFromTerm(log, prevLogTerm + 1, end);
  return appendConflict(term, prevLogIndex, next, log.termAt(next - 1), round);
}

/** Where the leader tries next: behind its own last entry up to the hint whose term is not later than the hint's. */
export function nextIndexAfterHint(log: RaftLog, reply: AppendEntriesReply): number {
  const { rejectedIndex, conflictIndex, conflictTerm } = reply;
  // A follower without this extension says only that its log is too short.
  const next =
    conflictTerm === 0 ? conflictIndex : firstIndexFromTerm(log, conflictTerm + 1, conflictIndex);
  return Math.min(next, rejectedIndex);
}

/** The first index in `log.snapshotIndex + 1 .. end` with at least `term`; `end` if there is none before it. */
function firstIndexFromTerm(log: RaftLog, term: number, end: number): number {
  let low = Math.min(log.snapshotIndex + 1, end);
  let high = end;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (log.termAt(middle) >= term) high = middle;
    else low = middle + 1;
  }
  return low;
}
