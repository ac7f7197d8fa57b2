/**
 * The blame curve: how likely a failure was at each point of its run. From points along the run, random walks take over; the
 * share of them that break the same property is that likelihood. Its largest rise marks the decision that sealed the failure.
 *
 * That need not be a step in which the code went wrong: it may be the crash that a wrong recovery had been waiting for.
 */
import { RaftSimError } from '../../lib/errors.ts';
import { Recording } from '../../record/recording.ts';
import { takingTime, withDecisions } from '../../sim/write-down.ts';
import { Futures } from './futures.ts';
import { argumentsOf } from '../../lib/arguments.ts';

export interface BlameOptions {
  /** Evenly spaced points to begin with, at least 2. Default: 40. */
  readonly positions?: number | undefined;
  /** Walks from each point, at least 1. Default: 50. */
  readonly futures?: number | undefined;
  /** Events of each walk. Default: four for each server, which is one round of replication. */
  readonly horizon?: number | undefined;
}

export interface BlamePoint {
  /** Events 0 to `position` - 1 of the run have happened. */
  readonly position: number;
  /** How many of the walks from there fail. */
  readonly failing: number;
}

/** Plain data. */
export interface Blame {
  readonly property: string;
  readonly futures: number;
  readonly horizon: number;
  /** Ascending. */
  readonly points: readonly BlamePoint[];
  /** The event at which the curve rises most, with the failing walks before and after it; null: it never rises. */
  readonly jump: { readonly event: number; readonly before: number; readonly after: number } | null;
}

/** Whether a cluster recovers is decided by the heal phase. A short walk before it only makes the futures differ. */
const BEFORE_HEAL = 2;

/**
 * The blame curve of a failing run. Deterministic. Throws RaftSimError: E_USAGE if nothing broke, or if the run cannot go on in
 * another order (a script drove it, or its peer needs a clock); E_TIMING if the order of its events alone does not fail.
 *
 * @example
 * const { jump } = blame(new Recording(peer, schedule)); // { event: 8, before: 3, after: 41 }
 */
export function blame(recording: Recording, options: BlameOptions = {}): Blame {
  argumentsOf('blame').recording('recording', recording).object('options', options);
  const run = onDecisions(recording);
  const { property, kind } = run.violation!;
  const {
    positions = 40,
    futures = 50,
    horizon = kind === 'liveness' ? BEFORE_HEAL : 4 * run.size,
  } = options;
  const walks = new Futures(run, horizon);
  const failing = new Map<number, number>();
  const measure = (taken: number): void => {
    if (!failing.has(taken)) failing.set(taken, walks.failing(taken, futures));
  };
  const { length } = run.schedule.decisions!;
  for (let i = 0; i < positions; i++) measure(Math.round((i * length) / (positions - 1)));
  // Half of a rise may be less than another rise, so all are compared again after each cut.
  let rise = steepest(failing);
  for (; rise !== null && rise.to - rise.from > 1; rise = steepest(failing)) {
    measure((rise.from + rise.to) >> 1);
  }
  const points = [...failing]
    .sort(([a], [b]) => a - b)
    .map(([taken, count]) => ({ position: recording.positionAfter(taken), failing: count }));
  const jump = rise && {
    event: recording.positionAfter(rise.to) - 1,
    before: failing.get(rise.from)!,
    after: failing.get(rise.to)!,
  };
  return { property, futures, horizon, points, jump };
}

/** The neighbours between which the count rises most; the first of equals. */
function steepest(failing: ReadonlyMap<number, number>): { from: number; to: number } | null {
  const taken = [...failing.keys()].sort((a, b) => a - b);
  const rises = taken.slice(1).map((to, i) => failing.get(to)! - failing.get(taken[i]!)!);
  const most = Math.max(0, ...rises);
  const at = rises.indexOf(most);
  return most === 0 ? null : { from: taken[at]!, to: taken[at + 1]! };
}

function onDecisions(recording: Recording): Recording {
  const { peer, schedule, violation } = recording;
  const source = 'blame';
  if (violation === null) {
    const found = 'a run that violates no property';
    throw new RaftSimError('E_USAGE', { source, found, expected: 'one that does' });
  }
  // Throws if no other order of events can be tried.
  recording.worldAt(0);
  const heals = violation.kind === 'liveness';
  const decisions = recording.decisions.slice(0, heals ? recording.decidedBeforeHeal : undefined);
  const decided = withDecisions(
    { ...schedule, config: takingTime(schedule.config) },
    decisions,
    heals,
  );
  const run = new Recording(peer, decided, { strict: false });
  if (run.violation?.property === violation.property) return run;
  throw new RaftSimError('E_TIMING', {
    source,
    found: run.violation === null ? 'no violation' : `a violation of ${run.violation.property}`,
    expected: `a violation of ${violation.property} when the run is repeated as an order of events`,
    hint: 'Shrink the run first, and blame the file that this writes.',
  });
}
