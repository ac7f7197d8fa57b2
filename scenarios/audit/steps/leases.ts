/** Whether a leader may read by itself, worked out from its timers, its followers' promises and the dates in its log. */
import type { LogEntry, PeerId, Snapshot } from '../../../contract/index.ts';
import type { Dated, Written } from '../../../raft/messages/written.ts';
import { including, NOTHING, termAt, type Seen } from './seen.ts';

export interface Leases {
  /** The timer of the lease that a majority has granted. */
  readonly held: string | null;
  readonly asked: {
    readonly timer: string;
    readonly round: number;
    readonly by: readonly PeerId[];
  } | null;
  readonly isForgone: boolean;
}

export const NO_LEASES: Leases = { held: null, asked: null, isForgone: false };

/** The leases after a step. `begun`: the timer of one that the step asks for, in `round`. */
export function leasesAfter(
  seen: Seen,
  leases: Leases,
  begun: string | undefined,
  round: number,
): Leases {
  if (seen.options.leaseReads !== true || leases.isForgone) return leases;
  if (seen.sent('TimeoutNow').length > 0) return { ...NO_LEASES, isForgone: true };
  const { timer, reply } = seen;
  const held = leases.held === timer || leases.held === begun ? null : leases.held;
  let asked = leases.asked?.timer === timer ? null : leases.asked;
  if (begun !== undefined) {
    asked = { timer: begun, round, by: NOTHING };
  } else if (
    asked !== null &&
    reply?.type === 'AppendEntriesReply' &&
    reply.isPromise &&
    reply.round >= asked.round
  ) {
    asked = { ...asked, by: including(asked.by, seen.from) };
  } else {
    return { held, asked, isForgone: false };
  }
  return seen.isQuorumWith(asked.by)
    ? { held: asked.timer, asked: null, isForgone: false }
    : { held, asked, isForgone: false };
}

/** LeaseGuard: whether the newest committed entry is young, and no entry of a predecessor is in limbo. */
export function isGuarded(seen: Seen): boolean {
  const { log, commitIndex, term } = seen.before;
  const { clock } = seen.config;
  const written = dateAt(seen, commitIndex);
  if (written === undefined || clock === undefined) return false;
  const isInLimbo = commitIndex < log.lastIndex && termAt(log, commitIndex + 1) < term;
  return !isInLimbo && clock.latestUs - written.earliestUs < written.leaseUs;
}

/** When the entry at `index`, or the snapshot that ends there, says that it was written. */
export function dateAt({ after, base }: Seen, index: number): Written | undefined {
  const holder: Dated<LogEntry | Snapshot> | undefined =
    index === base?.index ? base : after.log.entryAt(index);
  return holder?.written;
}
