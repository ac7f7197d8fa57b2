/** A peer's timers. The peer requests a range of delays, and the simulator draws one. */
import { NONE } from '../../contract/index.ts';
import { tracksLeader, type Turn } from './turn.ts';

/** Runs at followers and candidates. */
export const ELECTION_TIMER = 'election';
/** Runs at leaders. */
export const HEARTBEAT_TIMER = 'heartbeat';
/** Fires at the end of the current instant, so that its proposals are sent in one message. */
export const FLUSH_TIMER = 'flush';
/** Triggers a leader's quorum check. */
export const QUORUM_TIMER = 'quorum';
/** Limits the duration of a leadership transfer. */
export const TRANSFER_TIMER = 'transfer';
/** Each ends a lease. There are two, because the next lease is requested while one is held. */
export const LEASE_TIMERS = ['lease 1', 'lease 2'] as const;
/** Runs while a leader waits for an inherited lease to expire. */
export const GUARD_TIMER = 'guard';

/**
 * Restarts the election timer, which is randomised so that split votes are rare and quickly
 * resolved (Raft §5.2).
 *
 * A server that tracks its leader splits the timeout in two. The first part is the fixed minimum
 * timeout, during which it supports no other candidate. The second part is random.
 */
export function restartElectionTimer(turn: Turn): void {
  if (turn.electionTimerSet) return;
  turn.electionTimerSet = true;
  const { electionTimeoutMinUs, electionTimeoutMaxUs } = turn.config;
  const maxUs = isInFirstPart(turn) ? electionTimeoutMinUs : electionTimeoutMaxUs;
  setTimer(turn, ELECTION_TIMER, electionTimeoutMinUs, maxUs);
}

/** Whether the election timer is in the first part of a split timeout. */
export function isInFirstPart(turn: Turn): boolean {
  const { leader, hasPromised } = turn.state;
  return hasPromised || (leader !== NONE && tracksLeader(turn));
}

/**
 * Sets the first election timer. A sole voter need not wait, unless it may have granted a lease.
 */
export function startElectionTimer(turn: Turn): void {
  const { configuration, hasPromised } = turn.state;
  const { voters, outgoing } = configuration;
  const isAlone = voters.length === 1 && outgoing.length === 0 && voters[0] === turn.config.id;
  if (isAlone && turn.extensions.electsItself && !hasPromised) setTimer(turn, ELECTION_TIMER, 0, 0);
  else restartElectionTimer(turn);
}

/** Starts the random second part of a split election timeout. */
export function startSecondPart(turn: Turn): void {
  const { electionTimeoutMinUs, electionTimeoutMaxUs } = turn.config;
  setTimer(turn, ELECTION_TIMER, 1, Math.max(1, electionTimeoutMaxUs - electionTimeoutMinUs));
}

export function restartHeartbeatTimer(turn: Turn): void {
  setTimer(turn, HEARTBEAT_TIMER, turn.config.heartbeatUs, turn.config.heartbeatUs);
}

/** Starts a leader's timer for the minimum election timeout. */
export function startLeaderTimer(
  turn: Turn,
  timer: typeof QUORUM_TIMER | typeof TRANSFER_TIMER,
): void {
  const { electionTimeoutMinUs } = turn.config;
  setTimer(turn, timer, electionTimeoutMinUs, electionTimeoutMinUs);
}

/** Starts a lease timer. Within the drift bound, it fires before any follower's promise expires. */
export function startLeaseTimer(turn: Turn, timer: string): void {
  const { electionTimeoutMinUs, clockDriftPpm } = turn.config;
  const us = turn.rules.leaseUs(electionTimeoutMinUs, clockDriftPpm);
  setTimer(turn, timer, us, us);
}

export function startGuardTimer(turn: Turn, us: number): void {
  setTimer(turn, GUARD_TIMER, us, us);
}

export function startFlushTimer(turn: Turn): void {
  if (turn.state.flushPending) return;
  turn.state.flushPending = true;
  setTimer(turn, FLUSH_TIMER, 0, 0);
}

/** Called when a leadership begins. */
export function cancelElectionTimer(turn: Turn): void {
  cancel(turn, ELECTION_TIMER);
}

/** Called when a leadership ends. */
export function cancelLeaderTimers(turn: Turn): void {
  const { state, extensions } = turn;
  cancel(turn, HEARTBEAT_TIMER);
  if (extensions.checkQuorum) cancel(turn, QUORUM_TIMER);
  if (state.successor !== NONE) cancel(turn, TRANSFER_TIMER);
  if (extensions.leaseReads) for (const timer of LEASE_TIMERS) cancel(turn, timer);
  if (!state.flushPending) return;
  state.flushPending = false;
  cancel(turn, FLUSH_TIMER);
}

function cancel(turn: Turn, timer: string): void {
  turn.effects.push({ type: 'cancelTimer', timer });
}

function setTimer(turn: Turn, timer: string, minUs: number, maxUs: number): void {
  turn.effects.push({ type: 'setTimer', timer, minUs, maxUs });
}
