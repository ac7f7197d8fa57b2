/** The timers of a peer. They are asked for by range; drawing the delay and keeping time belong to the world. */
import { NONE } from '../../contract/index.ts';
import { mindsLeader, type Turn } from './turn.ts';

/** Runs at followers and candidates. */
export const ELECTION_TIMER = 'election';
/** Runs at leaders. */
export const HEARTBEAT_TIMER = 'heartbeat';
/** Fires at the end of the present instant: proposals made in one instant leave in one message. */
export const FLUSH_TIMER = 'flush';
/** Leaders that check their quorum do so when it fires. */
export const QUORUM_TIMER = 'quorum';
/** Runs at leaders while they hand over. */
export const TRANSFER_TIMER = 'transfer';
/** End leases. One is asked for while another one runs. */
export const LEASE_TIMERS = ['lease 1', 'lease 2'] as const;
/** Runs at leaders that commit nothing yet. */
export const GUARD_TIMER = 'guard';

/**
 * Raft §5.2: randomised, so that split votes are rare and resolved quickly. A server that minds its leader waits in two
 * parts: the first is the same for all, and as long as it lasts the server supports nobody else.
 */
export function restartElectionTimer(turn: Turn): void {
  if (turn.electionTimerSet) return;
  turn.electionTimerSet = true;
  const { electionTimeoutMinUs, electionTimeoutMaxUs } = turn.config;
  const maxUs = isInFirstPart(turn) ? electionTimeoutMinUs : electionTimeoutMaxUs;
  setTimer(turn, ELECTION_TIMER, electionTimeoutMinUs, maxUs);
}

/** Whether a server waits in two parts, and this is the first one. */
export function isInFirstPart(turn: Turn): boolean {
  const { leader, hasPromised } = turn.state;
  return hasPromised || (leader !== NONE && mindsLeader(turn));
}

/** When a server starts. The only voter has nobody to wait for, unless it has promised to. */
export function startElectionTimer(turn: Turn): void {
  const { configuration, hasPromised } = turn.state;
  const { voters, outgoing } = configuration;
  const isAlone = voters.length === 1 && outgoing.length === 0 && voters[0] === turn.config.id;
  if (isAlone && turn.extensions.electsItself && !hasPromised) setTimer(turn, ELECTION_TIMER, 0, 0);
  else restartElectionTimer(turn);
}

/** The second part of an election timeout: what is random in it. */
export function startSecondPart(turn: Turn): void {
  const { electionTimeoutMinUs, electionTimeoutMaxUs } = turn.config;
  setTimer(turn, ELECTION_TIMER, 1, Math.max(1, electionTimeoutMaxUs - electionTimeoutMinUs));
}

export function restartHeartbeatTimer(turn: Turn): void {
  setTimer(turn, HEARTBEAT_TIMER, turn.config.heartbeatUs, turn.config.heartbeatUs);
}

/** For what a leader gives as long as the shortest election timeout. */
export function startLeaderTimer(
  turn: Turn,
  timer: typeof QUORUM_TIMER | typeof TRANSFER_TIMER,
): void {
  const { electionTimeoutMinUs } = turn.config;
  setTimer(turn, timer, electionTimeoutMinUs, electionTimeoutMinUs);
}

/** The lease ends before any promise that it rests on, as long as clocks keep to their bounds. */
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

/** When a leadership begins. */
export function cancelElectionTimer(turn: Turn): void {
  cancel(turn, ELECTION_TIMER);
}

/** When a leadership ends. */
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
