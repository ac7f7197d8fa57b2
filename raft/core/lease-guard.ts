/**
 * LeaseGuard (arXiv 2512.15659) uses the log as the lease. Each entry records when it was written
 * and how long its lease lasts.
 *
 * While the lease of the newest committed entry is valid, the leader serves reads locally. This is
 * safe because any successor also holds that entry and commits nothing until its lease expires. The
 * successor can serve reads at once too, unless its predecessor may have committed more than the
 * successor knows of.
 *
 * The scheme needs clocks with bounded uncertainty, but it does not depend on accurate timers.
 */
import type { LogEntry, Snapshot, Us } from '../../contract/peer.ts';
import type { Dated, Written } from '../messages/written.ts';
import { startGuardTimer } from './timers.ts';
import type { Turn } from './turn.ts';

/** The entries and leases that a leader inherits from its predecessors. */
export interface Inheritance {
  /** The index of their last entry. */
  readonly lastIndex: number;
  /** When the last of their leases ends, at the latest. */
  readonly untilUs: Us;
  /** Whether the guard timer is running. */
  readonly isWaiting?: boolean;
}

/** The expiry time if no entry carries a lease. */
const NEVER: Us = Number.MIN_SAFE_INTEGER;

/** Returns the timestamp for an entry written in this step, or null without LeaseGuard. */
function now({ config: { clock, options } }: Turn): Written | null {
  const leaseUs = options?.['leaseUs'];
  if (clock === undefined || typeof leaseUs !== 'number') return null;
  return { earliestUs: clock.earliestUs, latestUs: clock.latestUs, leaseUs };
}

/** Adds a timestamp to `entry` if LeaseGuard is enabled. */
export function dated(turn: Turn, entry: LogEntry): Dated<LogEntry> {
  const written = now(turn);
  return written === null ? entry : { ...entry, written };
}

/** Copies the last entry's timestamp to `snapshot`, because its lease outlives compaction. */
export function datedAsLog(turn: Turn, snapshot: Snapshot): Dated<Snapshot> {
  const written = writtenAt(turn, snapshot.index);
  return written === undefined ? snapshot : { ...snapshot, written };
}

/** Returns the timestamp at `index`, which must be at least the snapshot's index. */
function writtenAt({ state: { log, snapshot } }: Turn, index: number): Written | undefined {
  const holder: Dated<LogEntry | Snapshot> | null = log.entryAt(index) ?? snapshot;
  return holder?.written;
}

/**
 * Computes when the inherited leases expire. Call it before a new leader appends anything.
 *
 * An older entry may have a longer lease than the newest, so several must be examined. The scan can
 * start at the commit index, because the leader that committed that entry had waited for the leases
 * of all earlier terms.
 */
export function inherit(turn: Turn): void {
  const { state, rules } = turn;
  const own = now(turn);
  if (own === null) return;
  const { lastIndex } = state.log;
  let untilUs = NEVER;
  for (let index = state.commitIndex; index <= lastIndex; index++) {
    const written = writtenAt(turn, index);
    if (written === undefined) continue;
    const leaseUs = rules.inheritedLeaseUs(written.leaseUs, own.leaseUs);
    untilUs = Math.max(untilUs, written.latestUs + leaseUs);
  }
  state.inheritance = { lastIndex, untilUs };
  if (!isHeldBack(turn)) return;
  state.inheritance = { lastIndex, untilUs, isWaiting: true };
  startGuardTimer(turn, own.leaseUs);
}

/** Whether a predecessor may still serve reads under its lease, which forbids any commit. */
export function isHeldBack({ state: { inheritance }, config, rules }: Turn): boolean {
  return inheritance !== null && !rules.isLeaseOver(config.clock!, inheritance.untilUs);
}

/** Whether a leader may serve a read at its commit index without contacting other servers. */
export function isGuarded(turn: Turn): boolean {
  const { state, config, rules } = turn;
  const { commitIndex, inheritance, log, term } = state;
  if (inheritance === null) return false;
  const written = writtenAt(turn, commitIndex);
  if (written === undefined) return false;
  if (!rules.isLeaseOn(config.clock!, written.earliestUs + written.leaseUs)) return false;
  return log.termAt(commitIndex) === term || rules.mayInherit(commitIndex, inheritance.lastIndex);
}
