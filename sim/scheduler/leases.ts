/**
 * When a lease is over where no clock says so. Decisions and walks know no instants, but a timer that fires proves that its
 * shortest delay has passed since it was set. So every lease that was set before it and cannot last that long is over, at
 * whatever server. What is over fires before anything else happens at its own server (crashes apart), as a server reads its
 * clock before it acts; others go on freely. All other timers are free to fire late.
 *
 * By the clock the same holds by itself, as long as clocks keep to their bounds. Not modelled: that timers which fire one
 * after the other prove the sum of their delays.
 */
import type { PeerId, Us } from '../../contract/index.ts';
import type { Timers } from '../node/timers.ts';

/** A server, as far as its leases go. */
export interface Lessee {
  readonly id: PeerId;
  readonly timers: Timers;
}

/**
 * A timer of `node` was set, for `minUs` to `maxUs`. Clocks run at most `driftPpm` fast or slow.
 */
export function timerSet(
  nodes: readonly Lessee[],
  node: Lessee,
  slot: number,
  { minUs, maxUs }: { readonly minUs: Us; readonly maxUs: Us },
  driftPpm: number,
): void {
  const timer = nameOf(node, slot);
  for (const { id, timers } of nodes) {
    if (timers.leases.length === 0) continue;
    timers.leases = timers.leases.map((lease) => {
      if (id === node.id && lease.slot === slot) return lease;
      const others = lease.outlastedBy.filter((name) => name !== timer);
      // The lease on the slowest clock against the timer on the fastest.
      const isOutlasted = lease.maxUs * (1_000_000 + driftPpm) <= minUs * (1_000_000 - driftPpm);
      return { ...lease, outlastedBy: isOutlasted ? [...others, timer].sort() : others };
    });
  }
  const { timers } = node;
  if (!timers.isLease(slot)) return;
  const others = timers.leases.filter((lease) => lease.slot !== slot);
  timers.leases = [...others, { slot, maxUs, outlastedBy: [], isOver: false }];
}

/** A timer of `node` fires: whatever it outlasts is over. */
export function timerFired(nodes: readonly Lessee[], node: Lessee, slot: number): void {
  const timer = nameOf(node, slot);
  for (const { timers } of nodes) {
    if (!timers.leases.some(({ outlastedBy }) => outlastedBy.includes(timer))) continue;
    timers.leases = timers.leases.map((lease) =>
      lease.outlastedBy.includes(timer) ? { ...lease, outlastedBy: [], isOver: true } : lease,
    );
  }
}

/**
 * The slot of the lease that fires before anything else happens at a server, or before its timer `slot` does; -1: none.
 */
export function leaseBefore({ id, timers }: Lessee, slot = -1): number {
  const { leases } = timers;
  if (leases.length === 0 || timers.isOver(slot)) return -1;
  const over = leases.find((lease) => timers.isOver(lease.slot));
  if (over !== undefined || slot < 0) return over?.slot ?? -1;
  const timer = nameOf({ id, timers }, slot);
  return (
    leases.find((each) => timers.isRunning(each.slot) && each.outlastedBy.includes(timer))?.slot ??
    -1
  );
}

function nameOf({ id, timers }: Lessee, slot: number): string {
  return `${id} ${timers.names[slot]}`;
}
