/**
 * LeaseGuard (arXiv 2512.15659): the log is the lease. Each entry says when it was written, and how long its lease is. While the
 * newest committed one is young, a leader reads without asking anybody, since whoever succeeds it holds that entry too, and commits
 * nothing before it has become old. A successor reads at once as well, unless its predecessor may have committed more than it
 * knows of.
 *
 * It takes clocks that know their own error, and no timer that anybody has to trust.
 */
import type { LogEntry, Snapshot, Us } from '../../contract/peer.ts';
import type { Dated, Written } from '../messages/written.ts';
import { startGuardTimer } from './timers.ts';
import type { Turn } from './turn.ts';

/** What a leader has from its predecessors. */
export interface Inheritance {
  /** Where their entries end. */
  readonly lastIndex: number;
  /** When the last of their leases ends, at the latest. */
  readonly untilUs: Us;
}

/** Of an empty log. */
const NEVER: Us = Number.MIN_SAFE_INTEGER;

/** What an entry of this step would say; null: there is no guard. */
function now({ config: { clock, options } }: Turn): Written | null {
  const leaseUs = options?.['leaseUs'];
  if (clock === undefined || typeof leaseUs !== 'number') return null;
  return { earliestUs: clock.earliestUs, latestUs: clock.latestUs, leaseUs };
}

/** `entry` with the time, if there is a guard. */
export function dated(turn: Turn, entry: LogEntry): Dated<LogEntry> {
  const written = now(turn);
  return written === null ? entry : { ...entry, written };
}

/** `snapshot` with the time of its last entry, whose lease outlives the compaction. */
export function datedAsLog(turn: Turn, snapshot: Snapshot): Dated<Snapshot> {
  const written = writtenAt(turn, snapshot.index);
  return written === undefined ? snapshot : { ...snapshot, written };
}

/** For an index from that of the snapshot on. */
function writtenAt({ state: { log, snapshot } }: Turn, index: number): Written | undefined {
  const holder: Dated<LogEntry | Snapshot> | null = log.entryAt(index) ?? snapshot;
  return holder?.written;
}

/**
 * A leadership begins, and has appended nothing yet. An older entry may have a longer lease than the newest. But whoever committed
 * an entry has waited for the leases of all terms before it.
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
  if (isHeldBack(turn)) startGuardTimer(turn, own.leaseUs);
}

/** Whether a predecessor may still read without knowing of us, so that nothing may be committed. */
export function isHeldBack({ state: { inheritance }, config, rules }: Turn): boolean {
  return inheritance !== null && !rules.isLeaseOver(config.clock!, inheritance.untilUs);
}

/** Whether a leader may read what it knows to be committed, at once. */
export function isGuarded(turn: Turn): boolean {
  const { state, config, rules } = turn;
  const { commitIndex, inheritance, log, term } = state;
  if (inheritance === null) return false;
  const written = writtenAt(turn, commitIndex);
  if (written === undefined) return false;
  if (!rules.isLeaseOn(config.clock!, written.earliestUs + written.leaseUs)) return false;
  return log.termAt(commitIndex) === term || rules.mayInherit(commitIndex, inheritance.lastIndex);
}
