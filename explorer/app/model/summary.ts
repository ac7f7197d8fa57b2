/** Summaries of a run: the events of the conflict, other key events, and statistics. */
import type { RunData, CounterexampleLine } from '../../data/run-data.ts';
import type { Lanes } from './lanes.ts';
import { eventText } from './text.ts';
import type { Range } from './view.ts';

/**
 * Maps the events of the conflict to their badges: `A` and `B` for the two facts, and `!` for a
 * cause that is neither.
 */
export function conflictPins({ conflict, length }: RunData): ReadonlyMap<number, string> {
  if (conflict === null) return new Map();
  const { cause, earlier, later } = conflict;
  const isBlamed = conflict.misstep !== null || conflict.history?.isTraced !== true;
  const pins = new Map(isBlamed ? [[cause, '!']] : []);
  if (earlier !== null) pins.set(earlier.event, 'A');
  pins.set(later.event, earlier === null ? 'A' : 'B');
  return new Map([...pins].filter(([event]) => event >= 0 && event < length));
}

/** Returns the won elections, crashes, restarts and events of the conflict, in ascending order. */
export function findLandmarks(run: RunData, lanes: Lanes): number[] {
  const events = new Set(conflictPins(run).keys());
  for (let node = 1; node <= run.servers; node++) {
    lanes.of(node).forEach(({ from, role }, i, all) => {
      if (i > 0 && (role === 'leader' || role === 'down' || all[i - 1]!.role === 'down'))
        events.add(from - 1);
    });
  }
  return [...events].sort((a, b) => a - b);
}

const MAX_OUTLINE_EVENTS = 30;

/**
 * Outlines a run whose counterexample is too long to list: the events of the conflict, and the last
 * landmarks in their causal past.
 */
export function outlineViolation(run: RunData, landmarks: readonly number[]): CounterexampleLine[] {
  const pins = [...conflictPins(run).keys()];
  // Keep faults, which are in no causal past, and everything if the whole run is the violation.
  const matters = (event: number): boolean =>
    run.violation?.kind === 'liveness' ||
    run.nodes[event] === 0 ||
    pins.some((pin) => event <= pin && run.isBefore(event, pin));
  const events = new Set([...landmarks.filter(matters).slice(-MAX_OUTLINE_EVENTS), ...pins]);
  return [...events]
    .sort((a, b) => a - b)
    .map((event) => {
      const data = run.event(event);
      return { event, step: '', node: 0, text: eventText(data), state: '' };
    });
}

interface RangeStats {
  /** The elections that were won, in order. */
  readonly leaders: readonly {
    readonly event: number;
    readonly node: number;
    readonly term: number;
  }[];
  readonly crashes: number;
  readonly sent: number;
  /** How many of the sent messages were never delivered. */
  readonly lost: number;
  /** Null if the range is not timed. */
  readonly durationUs: number | null;
}

/** Computes statistics for events `first` to `last` and the messages sent in them. */
export function rangeStats(run: RunData, lanes: Lanes, [first, last]: Range): RangeStats {
  const isInside = (event: number): boolean => first <= event && event <= last;
  const leaders = [];
  let crashes = 0;
  for (let node = 1; node <= run.servers; node++) {
    for (const { from, role, term } of lanes.of(node)) {
      if (!isInside(from - 1)) continue;
      if (role === 'leader') leaders.push({ event: from - 1, node, term });
      if (role === 'down') crashes++;
    }
  }
  const sent = run.messages.filter(({ sentIn }) => isInside(sentIn));
  return {
    leaders: leaders.sort((a, b) => a.event - b.event),
    crashes,
    sent: sent.length,
    lost: sent.filter(({ outcome }) => outcome !== 'delivered').length,
    durationUs: first < run.timedFrom || last < first ? null : run.times[last]! - run.times[first]!,
  };
}
