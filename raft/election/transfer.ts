/**
 * Leadership transfer (Dissertation §3.10). The leader stops accepting commands, brings the target
 * up to date, and sends it TimeoutNow so that it starts an election at once. If the transfer takes
 * longer than an election timeout, the leader aborts it and continues.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { forgoLease } from '../core/lease.ts';
import { mayStand } from '../core/membership.ts';
import { sendAsLeader } from '../core/persistence.ts';
import { startLeaderTimer, TRANSFER_TIMER } from '../core/timers.ts';
import { progressOf, type Turn } from '../core/turn.ts';
import { timeoutNow, type TimeoutNow } from '../messages/messages.ts';
import { sendEntries } from '../replication/leader.ts';
import { startElection } from './candidate.ts';

/** Starts a transfer to `to`, which must be a voter. */
export function onTransfer(turn: Turn, to: PeerId): void {
  const { state, config } = turn;
  if (state.role !== 'leader' || to === config.id) return;
  if (!state.configuration.voters.includes(to)) return;
  state.successor = to;
  startLeaderTimer(turn, TRANSFER_TIMER);
  sendEntries(turn, to);
  handOver(turn, to);
}

/** Sends TimeoutNow if `follower` is the transfer target and has caught up. */
export function handOver(turn: Turn, follower: PeerId): void {
  const { state, rules } = turn;
  if (state.successor !== follower) return;
  const matchIndex = progressOf(turn, follower)?.matchIndex ?? 0;
  if (rules.isCaughtUp(matchIndex, state.log.lastIndex)) {
    forgoLease(turn);
    sendAsLeader(turn, follower, timeoutNow(state.term));
  }
}

/** Aborts a transfer that has not completed in time. */
export function onTransferTimeout(turn: Turn): void {
  turn.state.successor = NONE;
}

/** Starts an election at the request of the current leader. */
export function onTimeoutNow(turn: Turn, { term }: TimeoutNow): void {
  const { state } = turn;
  if (term === state.term && state.role !== 'leader' && mayStand(turn)) startElection(turn, true);
}
