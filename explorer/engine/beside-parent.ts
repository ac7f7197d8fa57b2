/** Lays a branch beside its parent. */
import { align, type Alignment } from '../../record/compare/align.ts';
import type { Recording } from '../../record/recording.ts';
import { cameOf } from '../../record/format/events.ts';

/** As {@link align}, with the parent's events as `a`. */
export function besideParent(parent: Recording, branch: Recording): Alignment {
  return align(parent, branch, (a, x, b, y) => shownOf(a, x) === shownOf(b, y));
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
