/** Which events of a window are shown. List and diagram both ask here, so their rows stay level. */
import { between } from '../model/search.ts';
import { WORDS_FROM } from '../model/zoom.ts';
import { eventsWithin, type Scene, type Window } from './scene.ts';

/** All that have a row in the window, ascending. */
export function eventsIn({ rows }: Scene, window: Window): number[] {
  const [first, last] = eventsWithin(rows, window);
  if (rows.only !== null) return between(rows.only, first, last);
  return Array.from({ length: Math.min(rows.length, last - first + 1) }, (_, i) => first + i);
}

/** The height that the words of a landmark take. */
export const LINE = 18;

/** Those that have words, ascending: all, or if rows are too low for that, `selected` and the landmarks that fit. */
export function wordedIn(scene: Scene, window: Window, selected: number): number[] {
  const { rows, pins, landmarks } = scene;
  if (rows.pitch >= WORDS_FROM) return eventsIn(scene, window);
  const [first, last] = eventsWithin(rows, window);
  const placed = new Map<number, number>();
  for (const event of [selected, ...pins.keys(), ...between(rows.only ?? landmarks, first, last)]) {
    if (event < first || event > last || !rows.has(event)) continue;
    const y = rows.yOf(event);
    if ([...placed.values()].every((other) => Math.abs(other - y) >= LINE)) placed.set(event, y);
  }
  return [...placed.keys()].sort((a, b) => a - b);
}
