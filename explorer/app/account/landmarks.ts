/** The few events by which a reader finds the way through a long run. */
import type { RunData, StoryLine } from '../../data/run-data.ts';
import type { Lanes } from '../model/lanes.ts';

/** The signs that card, list and diagram give the events of the conflict: `A`, `B`, and `!` for a cause that is neither. */
export function pinsOf({ conflict, length }: RunData): ReadonlyMap<number, string> {
  if (conflict === null) return new Map();
  const { cause, earlier, later } = conflict;
  const pins = new Map([[cause, '!']]);
  if (earlier !== null) pins.set(earlier.event, 'A');
  pins.set(later.event, earlier === null ? 'A' : 'B');
  return new Map([...pins].filter(([event]) => event >= 0 && event < length));
}

/** Won elections, crashes, restarts and the events of the conflict, ascending. */
export function landmarksOf(run: RunData, lanes: Lanes): number[] {
  const events = new Set(pinsOf(run).keys());
  for (let node = 1; node <= run.servers; node++) {
    lanes.of(node).forEach(({ from, role }, i, all) => {
      if (i > 0 && (role === 'leader' || role === 'down' || all[i - 1]!.role === 'down'))
        events.add(from - 1);
    });
  }
  return [...events].sort((a, b) => a - b);
}

const MOST_TOLD = 30;

/** In place of a story that would be too long: the events of the conflict, and the last landmarks in their causal past. */
export function outlineOf(run: RunData, landmarks: readonly number[]): StoryLine[] {
  const pins = [...pinsOf(run).keys()];
  // Faults are in nobody's causal past, and the run as a whole has none.
  const matters = (event: number): boolean =>
    run.violation?.kind === 'liveness' ||
    run.nodes[event] === 0 ||
    pins.some((pin) => event <= pin && run.isBefore(event, pin));
  const told = new Set([...landmarks.filter(matters).slice(-MOST_TOLD), ...pins]);
  return [...told]
    .sort((a, b) => a - b)
    .map((event) => {
      const { node, from, what, outcome } = run.event(event);
      const head = from > 0 ? `gets n${from}'s ${what}` : what;
      const text = outcome.length === 0 ? head : `${head}: ${outcome.join('; ')}`;
      return { event, step: '', node, text, state: '' };
    });
}
