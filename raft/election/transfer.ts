/**
 * Leadership transfer (Dissertation §3.10): the leader takes no more commands, brings its successor up to date, and tells it to
 * stand for election at once. If that takes longer than an election timeout, it goes on leading.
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

/** An operator wants `to` to lead. Only a voter can. */
export function onTransfer(turn: Turn, to: PeerId): void {
  const { state, config } = turn;
  if (state.role !== 'leader' || to === config.id) return;
  if (!state.configuration.voters.includes(to)) return;
  state.successor = to;
  startLeaderTimer(turn, TRANSFER_TIMER);
  sendEntries(turn, to);
  handOver(turn, to);
}

/** `follower` may have got what it lacked. */
export function handOver(turn: Turn, follower: PeerId): void {
  const { state, rules } = turn;
  if (state.successor !== follower) return;
  const matchIndex = progressOf(turn, follower)?.matchIndex ?? 0;
  if (rules.isCaughtUp(matchIndex, state.log.lastIndex)) {
    forgoLease(turn);
    sendAsLeader(turn, follower, timeoutNow(state.term));
  }
}

/** The successor has not taken over in time. */
export function onTransferTimeout(turn: Turn): void {
  turn.state.successor = NONE;
}

/** The leader of this term wants us to succeed it. */
export function onTimeoutNow(turn: Turn, { term }: TimeoutNow): void {
  const { state } = turn;
  if (term === state.term && state.role !== 'leader' && mayStand(turn)) startElection(turn, true);
}
