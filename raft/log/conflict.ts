/**
 * Log backtracking (end of Raft §5.3). A rejection names the conflicting term and its first index,
 * so the leader can skip a whole term at a time. Terms never decrease along a log, which allows
 * binary search.
 *
 * That costs one rejection for each of the follower's terms that the leader lacks. With
 * `fastBacktracking`, each side also skips all entries whose term is later than the other's, since
 * those cannot match. One rejection then suffices for most logs (etcd-io/etcd#11964).
 */
import {
  appendConflict,
  type AppendEntries,
  type AppendEntriesReply,
} from '../messages/messages.ts';
import type { RaftLog } from './log.ts';

/** Builds a follower's rejection of a request whose previous entry is not in its log. */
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
 * Returns the index that the leader probes next: the one after its own last entry of the
 * conflicting term, or, if it has none, the follower's first index of that term. The result never
 * exceeds the rejected index, so probing terminates.
 */
export function nextIndexAfterConflict(log: RaftLog, reply: AppendEntriesReply): number {
  const { rejectedIndex, conflictIndex, conflictTerm } = reply;
  if (conflictTerm > 0) {
    const next = firstIndexFromTerm(log, conflictTerm + 1, rejectedIndex);
    if (log.termAt(next - 1) === conflictTerm) return next;
  }
  return Math.min(conflictIndex, rejectedIndex);
}

/**
 * Builds the rejection for `fastBacktracking`. The hint is the follower's last entry up to
 * `prevLogIndex` whose term is at most `prevLogTerm`.
 */
export function hintReply(
  term: number,
  log: RaftLog,
  { prevLogIndex, prevLogTerm, round }: AppendEntries,
): AppendEntriesReply {
  const end = Math.min(prevLogIndex, log.lastIndex) + 1;
  const next = firstIndexFromTerm(log, prevLogTerm + 1, end);
  return appendConflict(term, prevLogIndex, next, log.termAt(next - 1), round);
}

/**
 * Returns the index that the leader probes next: the one after its last entry that is at or before
 * the hint and whose term is at most the hint's.
 */
export function nextIndexAfterHint(log: RaftLog, reply: AppendEntriesReply): number {
  const { rejectedIndex, conflictIndex, conflictTerm } = reply;
  // A follower without this extension says only that its log is too short.
  const next =
    conflictTerm === 0 ? conflictIndex : firstIndexFromTerm(log, conflictTerm + 1, conflictIndex);
  return Math.min(next, rejectedIndex);
}

/** Returns the first index after the snapshot whose term is at least `term`, capped at `end`. */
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
