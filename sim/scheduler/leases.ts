/**
 * Infers when a lease has expired in an untimed run.
 *
 * Decisions and walks have no real time, but a timer that fires proves that its minimum delay has
 * passed since it was set. So every lease, on any server, that was set earlier and cannot last that
 * long has expired. An expired lease fires before any other event at its server except a crash,
 * because a server reads its clock before it acts. Other servers are unaffected, and all other
 * timers may fire late.
 *
 * Timed runs satisfy this automatically while clocks stay within their bounds. Not modelled:
 * consecutive timers prove that the sum of their delays has passed.
 */
import type { PeerId, Us } from '../../contract/index.ts';
import type { Timers } from '../node/timers.ts';

/** The part of a node that lease tracking uses. */
export interface LeaseHolder {
  readonly id: PeerId;
  readonly timers: Timers;
}

/** Records that a timer was set for `minUs` to `maxUs`. Clocks drift by at most `driftPpm`. */
export function timerSet(
  nodes: readonly LeaseHolder[],
  node: LeaseHolder,
  slot: number,
  { minUs, maxUs }: { readonly minUs: Us; readonly maxUs: Us },
  driftPpm: number,
): void {
  const timer = timerId(node, slot);
  for (const { id, timers } of nodes) {
    if (timers.leases.length === 0) continue;
    timers.leases = timers.leases.map((lease) => {
      if (id === node.id && lease.slot === slot) return lease;
      const others = lease.outlastedBy.filter((name) => name !== timer);
      // Compare the lease on the slowest clock with the timer on the fastest.
      const isOutlasted = lease.maxUs * (1_000_000 + driftPpm) <= minUs * (1_000_000 - driftPpm);
      return { ...lease, outlastedBy: isOutlasted ? [...others, timer].sort() : others };
    });
  }
  const { timers } = node;
  if (!timers.isLease(slot)) return;
  const others = timers.leases.filter((lease) => lease.slot !== slot);
  timers.leases = [...others, { slot, maxUs, outlastedBy: [], isOver: false }];
}

/** Marks as expired every lease that the fired timer outlasts. */
export function timerFired(nodes: readonly LeaseHolder[], node: LeaseHolder, slot: number): void {
  const timer = timerId(node, slot);
  for (const { timers } of nodes) {
    if (!timers.leases.some(({ outlastedBy }) => outlastedBy.includes(timer))) continue;
    timers.leases = timers.leases.map((lease) =>
      lease.outlastedBy.includes(timer) ? { ...lease, outlastedBy: [], isOver: true } : lease,
    );
  }
}

/**
 * Returns the slot of the lease that must fire before any other event at this server, or before its
 * timer `slot`. Returns -1 if there is none.
 */
export function leaseBefore({ id, timers }: LeaseHolder, slot = -1): number {
  const { leases } = timers;
  if (leases.length === 0 || timers.isOver(slot)) return -1;
  const over = leases.find((lease) => timers.isOver(lease.slot));
  if (over !== undefined || slot < 0) return over?.slot ?? -1;
  const timer = timerId({ id, timers }, slot);
  return (
    leases.find((each) => timers.isRunning(each.slot) && each.outlastedBy.includes(timer))?.slot ??
    -1
  );
}

function timerId({ id, timers }: LeaseHolder, slot: number): string {
  return `${id} ${timers.names[slot]}`;
}
