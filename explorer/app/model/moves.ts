/** Navigation through a run. Each move returns the new position, or null if there is none. */
import type { RunData } from '../../data/run-data.ts';
import type { Lanes } from './lanes.ts';
import { includes, lastBelow, nextAbove, countBelow } from './search.ts';
import { violationPosition } from './view.ts';
import { START } from './view.ts';

/** Forwards or backwards in time. */
export type Direction = 1 | -1;

/** Events that share a row are passed in one step. */
export function step({ length, joined, unseen }: RunData, at: number, by: number): number | null {
  let to = Math.max(0, Math.min(length, at + by));
  // Position k is after event k - 1. Continue to the last event of a shared row.
  const isPassed = (): boolean =>
    includes(unseen, to - 1) || (includes(joined, to) && !includes(unseen, to));
  while (to > 0 && to < length && isPassed()) to += Math.sign(by);
  return to === at ? null : to;
}

/** Moves to the nearest of the ascending `events` after or before the selected event. */
export function stepAlong(
  events: ArrayLike<number>,
  at: number,
  direction: Direction,
): number | null {
  const event = direction > 0 ? nextAbove(events, at - 1) : lastBelow(events, at - 1);
  return event < 0 ? null : event + 1;
}

export function stepAtServer(
  run: RunData,
  at: number,
  server: number,
  direction: Direction,
): number | null {
  return stepAlong(
    (run.histories[server] ?? []).filter((event) => !includes(run.unseen, event)),
    at,
    direction,
  );
}

export function stepRole(lanes: Lanes, at: number, direction: Direction): number | null {
  return stepAlong(lanes.roleChanges, at, direction);
}

export function stepTerm(lanes: Lanes, at: number, direction: Direction): number | null {
  return stepAlong(lanes.newTerms, at, direction);
}

export function stepViolation(run: RunData, at: number): number | null {
  const to = violationPosition(run);
  return to === at ? null : to;
}

interface Followed {
  readonly at: number;
  readonly message: number;
}

/** Moves to the event that sent the message delivered in the selected event. */
export function followBack(run: RunData, at: number): Followed | null {
  if (at === 0) return null;
  const { message } = run.event(at - 1);
  const sentIn = run.messages[message]?.sentIn ?? -1;
  return sentIn < 0 || sentIn >= run.length ? null : { at: sentIn + 1, message };
}

/**
 * Moves to the arrival of a message sent in the selected event: of `preferred` if it is one of
 * them, otherwise the earliest arrival.
 */
export function followForward(run: RunData, at: number, preferred: number): Followed | null {
  if (at === 0) return null;
  const { firstSent, endSent } = run.event(at - 1);
  let best: Followed | null = null;
  for (let message = firstSent; message < endSent; message++) {
    const arrival = run.messages[message]!.arrivals[0];
    if (arrival === undefined) continue;
    const followed = { at: arrival + 1, message };
    if (message === preferred) return followed;
    if (best === null || followed.at < best.at) best = followed;
  }
  return best;
}

/**
 * Converts the text of the go-to box to a position. It accepts an event number (`811`, `#811`), a
 * step of the counterexample (`step 8`), a time (`12.5s`, `80ms`) or `start`, and returns null for anything else.
 */
export function parseGoTo(run: RunData, text: string): number | null {
  if (text.trim() === START) return 0;
  const [, number] = /^\s*step\s*(\d+)\s*$/i.exec(text) ?? [];
  if (number !== undefined) {
    const line = run.story.find((each) => parseInt(each.step, 10) === Number(number));
    return (line?.event ?? -1) + 1 || null;
  }
  const event = /^\s*#?(\d[\d,]*)\s*$/.exec(text);
  if (event !== null) {
    return Math.min(run.length, Number(event[1]!.replaceAll(',', '')) + 1);
  }
  const time = /^\s*(\d+(?:\.\d+)?)\s*(s|ms)\s*$/.exec(text);
  if (time === null || run.timedFrom === run.length) return null;
  return countBelow(run.times, Math.floor(Number(time[1]) * (time[2] === 's' ? 1e6 : 1e3)) + 1);
}
