/** The follower's side of log replication (Raft §5.3; figure 2, "AppendEntries RPC"). */
import type { PeerId } from '../../contract/peer.ts';
import { assert } from '../core/assert.ts';
import { becomeFollower } from '../core/follow.ts';
import { grantLease } from '../core/lease.ts';
import { sendAfterWrites, writeEntries } from '../core/persistence.ts';
import { restartElectionTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { conflictReply, hintReply } from '../log/conflict.ts';
import {
  appendAccepted,
  appendOutdated,
  type AppendEntries,
  type AppendEntriesReply,
} from '../messages/messages.ts';
import { commitUpTo } from './commit.ts';

/**
 * Handles entries or a heartbeat from a leader.
 *
 * The commit index and the acknowledgement go only as far as the last entry of this request. Our
 * log may be longer, but the consistency check proves nothing about those later entries: they may
 * come from a deposed leader. The reply waits for all our writes, because the leader counts it as a
 * durable copy.
 */
export function onAppendEntries(turn: Turn, from: PeerId, request: AppendEntries): void {
  const { state, rules } = turn;
  if (!rules.isLeaderCurrent(request.term, state.term)) {
    sendAfterWrites(turn, from, appendOutdated(state.term));
    return;
  }
  becomeFollower(turn, request.term, from);
  assert(state.role === 'follower', 'Raft §5.2: who hears from a leader of the term follows it');
  restartElectionTimer(turn);
  if (!rules.matchesPrevious(state.log, request)) {
    sendAfterWrites(turn, from, rejection(turn, request));
    return;
  }
  storeNewEntries(turn, request);
  const lastNewIndex = request.prevLogIndex + request.entries.length;
  commitUpTo(turn, rules.commitIndexFrom(request.leaderCommit, lastNewIndex, state.log));
  const isPromise = grantLease(turn);
  sendAfterWrites(turn, from, appendAccepted(state.term, lastNewIndex, request.round, isPromise));
}

function rejection({ state, extensions }: Turn, request: AppendEntries): AppendEntriesReply {
  const { term, log } = state;
  return extensions.fastBacktracking
    ? hintReply(term, log, request)
    : conflictReply(term, log, request);
}

/**
 * Writes the entries that we do not hold yet, replacing any conflicting suffix (rules 3 and 4). If
 * we hold them all, the log must stay as it is: the request may be a delayed duplicate, and
 * truncating would drop entries that we have already acknowledged.
 */
function storeNewEntries(turn: Turn, { prevLogIndex, entries }: AppendEntries): void {
  const { rules } = turn;
  const { log } = turn.state;
  let known = Math.min(entries.length, Math.max(0, log.snapshotIndex - prevLogIndex));
  while (
    known < entries.length &&
    rules.holdsEntry(log, prevLogIndex + 1 + known, entries[known]!.term)
  )
    known++;
  if (known === entries.length) return;
  writeEntries(turn, prevLogIndex + known, known === 0 ? entries : entries.slice(known));
}
