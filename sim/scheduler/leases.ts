/**
 * Infers when a lease has expired in an untimed run.
 *
 * Decisions and walks have no real time, but a timer that fires proves that its minimum delay has
 * passed since it was set. So every lease, on any server, that was set earlier and cannot last that
 * long has expired. An expired lease fires before any other event at its server except a crash,
 * because a server reads its clock before it acts. Other servers are unaffected, and all other
 * timers may fire late.
 *
 * Consecutive ticks prove that the sum of their delays has passed. Each lease therefore keeps a
 * lower bound on its age, and remembers for each tick timer what its firing would raise that to. A
 * quiet tick affects no other server, and could have come as early as its server's last other step.
 * So a row of them proves time only since that step, even if the run has them later.
 *
 * A server that counts a lease in ticks must not fall behind either. Its next tick is tracked like a
 * lease of one period, and each tick takes one period off the age. All timers add to that age.
 *
 * Timed runs satisfy this automatically while clocks stay within their bounds.
 */
import type { PeerId, Us } from '../../contract/index.ts';
import type { Lease, Timers } from '../node/timers.ts';

const NOTHING_PROVABLE: Lease['provable'] = {};

/** The part of a node that lease tracking uses. */
export interface LeaseHolder {
  readonly id: PeerId;
  readonly timers: Timers;
}

/**
 * Records that a timer was set for `minUs` to `maxUs`. Clocks drift by at most `driftPpm`. `isQuiet`
 * means that it is a tick timer, and that its firing did nothing else.
 */
export function timerSet(
  nodes: readonly LeaseHolder[],
  node: LeaseHolder,
  slot: number,
  { minUs, maxUs }: { readonly minUs: Us; readonly maxUs: Us },
  driftPpm: number,
  isQuiet = false,
): void {
  const timer = timerId(node, slot);
  for (const { id, timers } of nodes) {
    if (timers.leases.length === 0) continue;
    timers.leases = timers.leases.map((lease) => {
      if (id === node.id && lease.slot === slot) return changed(lease, { maxUs });
      const isCounted = timers.isTick(lease.slot);
      if (isCounted || node.timers.isTick(slot)) {
        const sinceUs = isQuiet ? lease.provable[timer] : lease.elapsedUs;
        if (sinceUs === undefined) return lease;
        const provenUs = Math.floor((minUs * (1_000_000 - driftPpm)) / (1_000_000 + driftPpm));
        return withProvable(lease, timer, sinceUs + provenUs);
      }
      // Compare the lease on the slowest clock with the timer on the fastest.
      const isOutlasted = lease.maxUs * (1_000_000 + driftPpm) <= minUs * (1_000_000 - driftPpm);
      if (isOutlasted === lease.outlastedBy.includes(timer)) return lease;
      const others = lease.outlastedBy.filter((name) => name !== timer);
      return changed(lease, { outlastedBy: isOutlasted ? [...others, timer].sort() : others });
    });
  }
  const { timers } = node;
  if (timers.isLease(slot)) beginLease(timers, slot, maxUs);
  else if (timers.isPunctual(slot) && !timers.leases.some((lease) => lease.slot === slot)) {
    beginLease(timers, slot, maxUs);
  }
}

/** Like a spread, but all leases keep one hidden class. */
function changed(lease: Lease, changes: Partial<Lease>): Lease {
  return {
    slot: lease.slot,
    maxUs: changes.maxUs ?? lease.maxUs,
    outlastedBy: changes.outlastedBy ?? lease.outlastedBy,
    elapsedUs: changes.elapsedUs ?? lease.elapsedUs,
    provable: changes.provable ?? lease.provable,
    isOver: changes.isOver ?? lease.isOver,
  };
}

function withProvable(lease: Lease, timer: string, ageUs: number): Lease {
  return changed(lease, { provable: { ...lease.provable, [timer]: ageUs } });
}

/** Records a step other than a quiet tick. The server's next ticks cannot have come before it. */
export function serverActed(nodes: readonly LeaseHolder[], node: LeaseHolder): void {
  for (let slot = 0; slot < node.timers.names.length; slot++) {
    if (!node.timers.isTick(slot)) continue;
    const timer = timerId(node, slot);
    for (const { timers } of nodes) {
      if (timers.leases.length === 0) continue;
      timers.leases = timers.leases.map((lease) => {
        const isItself = timers === node.timers && lease.slot === slot;
        if (isItself || provenBy(lease, timer) >= lease.elapsedUs) return lease;
        return withProvable(lease, timer, lease.elapsedUs);
      });
    }
  }
}

function beginLease(timers: Timers, slot: number, maxUs: Us): void {
  const others = timers.leases.filter((lease) => lease.slot !== slot);
  const lease = {
    slot,
    maxUs,
    outlastedBy: [],
    elapsedUs: 0,
    provable: NOTHING_PROVABLE,
    isOver: false,
  };
  timers.leases = [...others, lease];
}

/** Starts or stops tracking the ticks of a server, after `countsLease` has changed. */
export function tickLeaseChanged(timers: Timers): void {
  timers.leases = timers.leases.filter(({ slot }) => !timers.isTick(slot));
  for (let slot = 0; slot < timers.names.length; slot++) {
    if (timers.countsLease && timers.isTick(slot)) beginLease(timers, slot, timers.span(slot));
  }
}

/** Whether the server has had fewer ticks than the time that has provably passed. */
export function owesTicks({ leases }: Timers, slot: number): boolean {
  return leases.some((lease) => lease.slot === slot && lease.isOver);
}

/** Marks as expired every lease that the fired timer outlasts. */
export function timerFired(nodes: readonly LeaseHolder[], node: LeaseHolder, slot: number): void {
  const timer = timerId(node, slot);
  const isAffected = (lease: Lease): boolean =>
    lease.outlastedBy.includes(timer) || provenBy(lease, timer) > lease.elapsedUs;
  for (const { timers } of nodes) {
    if (!timers.countsLease && !timers.leases.some(isAffected)) continue;
    timers.leases = timers.leases.map((lease) => {
      if (timers === node.timers && lease.slot === slot) {
        return timers.isTick(slot) ? afterOwnTick(lease) : lease;
      }
      if (lease.outlastedBy.includes(timer))
        return changed(lease, { outlastedBy: [], isOver: true });
      const elapsedUs = provenBy(lease, timer);
      if (elapsedUs <= lease.elapsedUs) return lease;
      return changed(lease, { elapsedUs, isOver: lease.isOver || elapsedUs >= lease.maxUs });
    });
  }
}

/** The age of `lease` that the firing of `timer` proves, or -1. */
function provenBy({ provable }: Lease, timer: string): number {
  return provable === NOTHING_PROVABLE ? -1 : (provable[timer] ?? -1);
}

/** A tick comes at most one period after the previous one, so all ages fall by that much. */
function afterOwnTick(lease: Lease): Lease {
  const { maxUs } = lease;
  const elapsedUs = Math.max(0, lease.elapsedUs - maxUs);
  const provable = Object.entries(lease.provable).map(
    ([timer, us]) => [timer, us - maxUs] as const,
  );
  const isOver = elapsedUs >= maxUs;
  return changed(lease, { elapsedUs, provable: Object.fromEntries(provable), isOver });
}

/**
 * Moves the deadline of a lease forward by the time that has provably passed, when an untimed run
 * continues in real time. The caller queues the event.
 */
export function chargeElapsedTime(timers: Timers, slot: number, nowUs: Us): void {
  const lease = timers.leases.find((each) => each.slot === slot);
  const deadlineUs = timers.deadline(slot);
  if (lease === undefined || deadlineUs === undefined) return;
  const { isOver, elapsedUs, maxUs } = lease;
  if (isOver || elapsedUs > 0) {
    timers.makeDue(slot, isOver ? nowUs : Math.min(deadlineUs, nowUs + maxUs - elapsedUs));
  }
  if (timers.isTick(slot)) timers.lagUs = Math.max(0, elapsedUs - maxUs);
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
  const endsWithIt = (lease: Lease): boolean =>
    timers.isRunning(lease.slot) &&
    (lease.outlastedBy.includes(timer) || provenBy(lease, timer) >= lease.maxUs);
  return leases.find(endsWithIt)?.slot ?? -1;
}

function timerId({ id, timers }: LeaseHolder, slot: number): string {
  return timers.qualifiedName(id, slot);
}
