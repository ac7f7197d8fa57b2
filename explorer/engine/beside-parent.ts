/**
 * Lays a branch beside its parent. A branch runs on decisions, where each crash is an event of its own; by the clock a server
 * may crash inside another event. That is no difference, so such a parent is first written down as decisions too.
 */
import { countBelow } from '../../lib/ascending.ts';
import type { Alignment } from '../../record/compare/align.ts';
import { align } from '../../record/compare/align.ts';
import { Recording } from '../../record/recording.ts';
import { takingTime, withDecisions } from '../../sim/write-down.ts';
import { cameOf } from '../../record/words/events.ts';

const writtenDown = new WeakMap<Recording, Recording>();

/** The same run on decisions. It is made once. */
export function twinOf(parent: Recording): Recording {
  const { peer, schedule, decisions } = parent;
  if (schedule.decisions !== undefined) return parent;
  const config = takingTime(schedule.config);
  const twin =
    writtenDown.get(parent) ??
    new Recording(peer, withDecisions({ ...schedule, config }, decisions, false));
  writtenDown.set(parent, twin);
  return twin;
}

/** As {@link align}, with the parent's events as `a`. One of them that holds several decisions has a row for each. */
export function besideParent(parent: Recording, branch: Recording): Alignment {
  const twin = twinOf(parent);
  const { rows, first } = align(twin, branch, (x, y) => shownOf(twin, x) === shownOf(branch, y));
  if (twin === parent) return { rows, first };
  const decided = parent.events.map(({ number }) => parent.decidedAt(number));
  const inParent = (event: number): number =>
    event < 0 ? -1 : countBelow(decided, twin.decidedAt(event) + 1) - 1;
  return { rows: rows.map(({ a, b, same }) => ({ a: inParent(a), b, same })), first };
}

/** What a row shows of an event. The code is the same in both runs, so nothing finer is needed, and that would take long. */
function shownOf(recording: Recording, number: number): string {
  const { arrived, sent } = recording.events[number]!;
  return [
    arrived?.says,
    ...cameOf(recording, number),
    ...sent.map(({ to, says }) => `${to} ${says}`),
  ].join('\n');
}
