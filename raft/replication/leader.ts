/**
 * The leader's side of log replication (Raft §5.3, §7): it sends each follower what it needs, as
 * flow control allows, and processes the replies.
 *
 * There is no separate commit message. The next AppendEntries or heartbeat carries the index.
 */
import type { PeerId } from '../../contract/peer.ts';
import { assert } from '../core/assert.ts';
import { askForLease } from '../core/lease.ts';
import { sendAsLeader } from '../core/persistence.ts';
import {
  afterAcknowledgement,
  afterEntries,
  afterHeartbeat,
  afterSnapshot,
  canSendEntries,
  isRejectionFresh,
  probing,
  type Progress,
} from '../core/progress.ts';
import { restartHeartbeatTimer } from '../core/timers.ts';
import { progressOf, setProgress, type Turn } from '../core/turn.ts';
import { nextIndexAfterHint } from '../log/conflict.ts';
import { NO_ENTRIES } from '../log/log.ts';
import {
  appendEntries,
  installSnapshot,
  type AppendEntriesReply,
  type InstallSnapshotReply,
} from '../messages/messages.ts';
import { batchSize } from './batch.ts';
import { commitByCounting, retryHeldCommit } from './commit.ts';
import { isSilent } from './unreachable.ts';

/** Sends the periodic heartbeats. */
export function onHeartbeatTimeout(turn: Turn): void {
  if (turn.state.role !== 'leader') return;
  restartHeartbeatTimer(turn);
  askForLease(turn);
  retryHeldCommit(turn);
  sendHeartbeats(turn);
}

/** Sends the commands that were proposed in this instant. */
export function onFlushTimeout(turn: Turn): void {
  turn.state.flushPending = false;
  if (turn.state.role === 'leader') sendEntriesToAll(turn);
}

export function sendEntriesToAll(turn: Turn): void {
  for (const peer of turn.config.peers) if (peer !== turn.config.id) sendEntries(turn, peer);
}

/** Sends each follower an empty AppendEntries, or a snapshot if one is due. */
export function sendHeartbeats(turn: Turn): void {
  for (const peer of turn.config.peers) if (peer !== turn.config.id) sendHeartbeat(turn, peer);
}

function sendHeartbeat(turn: Turn, to: PeerId): void {
  const { state, rules } = turn;
  const known = progressOf(turn, to);
  if (known === null) return;
  const next = afterHeartbeat(known);
  const snapshotDue =
    next.mode === 'snapshot'
      ? rules.resendsSnapshot(next.heartbeatsWaited)
      : rules.needsSnapshot(next.nextIndex, state.log.snapshotIndex);
  if (snapshotDue && !isSilent(turn, to)) {
    sendSnapshot(turn, to, next);
    return;
  }
  if (next !== known) setProgress(turn, to, next);
  const prev = Math.max(next.nextIndex - 1, state.log.snapshotIndex);
  const { term, commitIndex, readRound } = state;
  const prevTerm = state.log.termAt(prev);
  sendAsLeader(turn, to, appendEntries(term, prev, prevTerm, NO_ENTRIES, commitIndex, readRound));
}

/**
 * Sends entries, or a snapshot, until the follower has been sent everything or flow control pauses
 * it.
 */
export function sendEntries(turn: Turn, to: PeerId): void {
  const { state, rules, config } = turn;
  const { log, term, commitIndex, readRound } = state;
  for (;;) {
    const known = progressOf(turn, to);
    if (known === null || !canSendEntries(known, config.maxInflight)) return;
    const { nextIndex } = known;
    if (rules.needsSnapshot(nextIndex, log.snapshotIndex)) {
      if (!isSilent(turn, to)) sendSnapshot(turn, to, known);
      return;
    }
    if (nextIndex > log.lastIndex) return;
    const count = batchSize(turn, known);
    if (count === 0) return;
    const prev = nextIndex - 1;
    const entries = log.slice(nextIndex, nextIndex + count);
    const message = appendEntries(term, prev, log.termAt(prev), entries, commitIndex, readRound);
    sendAsLeader(turn, to, message);
    setProgress(turn, to, afterEntries(known, entries.length));
  }
}

function sendSnapshot(turn: Turn, to: PeerId, known: Progress): void {
  const { snapshot, term } = turn.state;
  assert(snapshot !== null, 'Raft §7: what is gone from the log is in a snapshot');
  sendAsLeader(turn, to, installSnapshot(term, snapshot));
  setProgress(turn, to, afterSnapshot(known, snapshot.index));
}

export function onAppendEntriesReply(turn: Turn, from: PeerId, reply: AppendEntriesReply): void {
  if (!turn.rules.isReplyCurrent(reply.term, turn.state.term)) return;
  if (reply.success) onAcknowledgement(turn, from, reply.matchIndex);
  else onRejection(turn, from, reply);
}

/** An installed snapshot is an acknowledgement like any other. */
export function onInstallSnapshotReply(
  turn: Turn,
  from: PeerId,
  reply: InstallSnapshotReply,
): void {
  if (!turn.rules.isReplyCurrent(reply.term, turn.state.term)) return;
  onAcknowledgement(turn, from, reply.matchIndex);
}

function onAcknowledgement(turn: Turn, from: PeerId, reported: number): void {
  const known = progressOf(turn, from);
  if (known === null) return;
  const matchIndex = turn.rules.matchIndexAfter(known.matchIndex, reported);
  const next = afterAcknowledgement(known, matchIndex);
  if (next !== known) setProgress(turn, from, next);
  if (matchIndex > turn.state.commitIndex) commitByCounting(turn);
  sendEntries(turn, from);
}

function onRejection(turn: Turn, from: PeerId, reply: AppendEntriesReply): void {
  const { rules, extensions, state } = turn;
  const known = progressOf(turn, from);
  if (known === null || !isRejectionFresh(known, reply.rejectedIndex)) return;
  const nextIndex = extensions.fastBacktracking
    ? nextIndexAfterHint(state.log, reply)
    : rules.nextIndexAfterConflict(state.log, reply);
  setProgress(turn, from, probing(known.matchIndex, Math.max(known.matchIndex + 1, nextIndex)));
  sendEntries(turn, from);
}
