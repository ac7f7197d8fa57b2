/**
 * Leader leases (Dissertation §6.4.1). A follower that accepts a leader's entries or heartbeat
 * promises not to support another candidate for the minimum election timeout. While a majority is
 * bound by that promise, no other server can be elected, so the leader serves reads locally.
 *
 * A lease is measured from the moment the leader requested it. It uses a timer, so no server reads
 * a clock.
 */
import type { PeerId } from '../../contract/peer.ts';
import { isQuorum } from './membership.ts';
import type { Lease } from './state.ts';
import { LEASE_TIMERS, startLeaseTimer } from './timers.ts';
import type { Turn } from './turn.ts';

/** Makes the promise after accepting an AppendEntries. Returns false if leases are disabled. */
export function grantLease({ state, extensions }: Turn): boolean {
  if (extensions.leaseReads) state.hasPromised = true;
  return extensions.leaseReads;
}

/** Requests the next lease with the coming heartbeats, unless a request is still pending. */
export function askForLease(turn: Turn): void {
  const { state, extensions } = turn;
  const { lease } = state;
  if (!extensions.leaseReads || lease.isForgone || lease.asked !== null) return;
  const timer = LEASE_TIMERS.find((name) => name !== lease.held)!;
  state.readRound += 1;
  const granted = 1 << (turn.config.id - 1);
  state.lease = withRequest(lease, { timer, round: state.readRound, granted });
  startLeaseTimer(turn, timer);
  takeIfGranted(turn);
}

/** Records that a follower granted the lease in its reply to heartbeat round `round`. */
export function noteGrant(turn: Turn, from: PeerId, term: number, round: number): void {
  const { state } = turn;
  const { lease } = state;
  if (lease.asked === null || term !== state.term || round < lease.asked.round) return;
  const granted = lease.asked.granted | (1 << (from - 1));
  state.lease = withRequest(lease, { timer: lease.asked.timer, round: lease.asked.round, granted });
  takeIfGranted(turn);
}

function withRequest({ held, isForgone }: Lease, asked: Lease['asked']): Lease {
  return { held, asked, isForgone };
}

function takeIfGranted(turn: Turn): void {
  const { state } = turn;
  const { asked } = state.lease;
  if (asked !== null && isQuorum(turn, asked.granted)) {
    state.lease = { held: asked.timer, asked: null, isForgone: state.lease.isForgone };
  }
}

/** Handles the expiry of a lease, whether it was held or only requested. */
export function onLeaseEnd({ state }: Turn, timer: string): void {
  const { lease } = state;
  const asked = lease.asked?.timer === timer ? null : lease.asked;
  state.lease = {
    held: lease.held === timer ? null : lease.held,
    asked,
    isForgone: lease.isForgone,
  };
}

/** Whether the lease guarantees that no other server is leader. */
export function holdsLease({ state }: Turn): boolean {
  return state.lease.held !== null;
}

/**
 * Gives up leases for the rest of the term, when the leader sends TimeoutNow. Promises do not stop
 * the transfer target from being elected, and the message may arrive arbitrarily late
 * (databendlabs/openraft#1747, tikv/tikv#1593).
 */
export function forgoLease({ state, rules }: Turn): void {
  if (rules.forgoesLease()) state.lease = FORGONE;
}

const FORGONE: Lease = { held: null, asked: null, isForgone: true };
