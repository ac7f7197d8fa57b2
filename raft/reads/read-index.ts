/**
 * ReadIndex: reads without a log entry (Dissertation §6.4). The leader records its commit index,
 * confirms its leadership with a round of heartbeats or its lease, and lets the service answer once
 * it has applied that index.
 */
import type { PeerId, RequestId } from '../../contract/peer.ts';
import { isGuarded } from '../core/lease-guard.ts';
import { isQuorum } from '../core/membership.ts';
import { holdsLease } from '../core/lease.ts';
import { sendAfterWrites } from '../core/persistence.ts';
import type { PendingRead } from '../core/state.ts';
import { startFlushTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { readIndexReply, REFUSED, type ReadIndex } from '../messages/messages.ts';
import { sendHeartbeats } from '../replication/leader.ts';
import { forward } from './forward.ts';

/** Handles a client's read. Only a leader that knows all earlier commits can allow it. */
export function onRead(turn: Turn, id: RequestId): void {
  if (!forward(turn, id)) allow(turn, id, turn.config.id);
}

/** Handles a read that a follower has forwarded. */
export function onReadIndex(turn: Turn, from: PeerId, { id }: ReadIndex): void {
  allow(turn, id, from);
}

/** Allows server `by` to serve a read, now or once our leadership is confirmed, or rejects it. */
function allow(turn: Turn, id: RequestId, by: PeerId): void {
  const { state, rules, config } = turn;
  const { commitIndex: index, log, term } = state;
  const isLeader = state.role === 'leader';
  const isReadable = isLeader && rules.isReadable(log.termAt(index), term);
  if (isLeader && (isGuarded(turn) || (isReadable && holdsLease(turn)))) {
    answer(turn, id, by, index);
  } else if (isReadable) {
    const round = state.readRound + 1;
    state.reads = [...state.reads, { id, by, index, round, confirmedBy: 1 << (config.id - 1) }];
    answerConfirmed(turn);
    if (state.reads.length > 0) startFlushTimer(turn);
  } else {
    answer(turn, id, by, REFUSED);
  }
}

function answer(turn: Turn, id: RequestId, by: PeerId, index: number): void {
  const { state, config, effects } = turn;
  if (by !== config.id) sendAfterWrites(turn, by, readIndexReply(state.term, id, index));
  else if (index === REFUSED) effects.push({ type: 'requestDropped', id, leader: state.leader });
  else effects.push({ type: 'readReady', id, index });
}

/** Starts one heartbeat round for all reads that arrived in this instant. */
export function beginRound(turn: Turn): void {
  const { state } = turn;
  const newest = state.reads.at(-1);
  if (newest === undefined || newest.round <= state.readRound) return;
  state.readRound = newest.round;
  sendHeartbeats(turn);
}

/** Counts a follower's reply in our term as confirmation for the reads up to `round`. */
export function confirmReads(turn: Turn, from: PeerId, term: number, round: number): void {
  const { state } = turn;
  if (state.reads.length === 0 || term !== state.term) return;
  state.reads = state.reads.map((read) => (round < read.round ? read : confirmed(read, from)));
  answerConfirmed(turn);
}

function confirmed(read: PendingRead, by: PeerId): PendingRead {
  return { ...read, confirmedBy: read.confirmedBy | (1 << (by - 1)) };
}

function answerConfirmed(turn: Turn): void {
  const { state, rules } = turn;
  state.reads = state.reads.filter(({ id, by, index, confirmedBy }) => {
    if (!isQuorum(turn, confirmedBy, rules.quorumToRead)) return true;
    answer(turn, id, by, index);
    return false;
  });
}
