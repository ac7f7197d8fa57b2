/** A conflict as text: the two facts side by side, each below the event that made it. */
import { printable } from '../../lib/errors.ts';
import { wrap } from '../../lib/wrap.ts';
import type { Conflict, Side } from './conflict.ts';

/** What an event is called: `#184`, or `step 3` in a story. */
export type NameEvent = (event: number) => string;

const NUMBERED: NameEvent = (event) => `#${event}`;
const BAR = ' | ';

/** The two facts in lines of at most `width` characters; none if there is one fact only. */
export function printSides({ earlier, later }: Conflict, width: number, name = NUMBERED): string[] {
  if (earlier === null) return [];
  const column = Math.max(1, (width - BAR.length) >> 1);
  const lines = ({ event, text }: Side): string[] => [
    name(event),
    ...wrap(printable(text), column),
  ];
  const [left, right] = [lines(earlier), lines(later)];
  const used = Math.max(...left.map((line) => line.length));
  return Array.from({ length: Math.max(left.length, right.length) }, (_, i) =>
    `${(left[i] ?? '').padEnd(used)}${BAR}${right[i] ?? ''}`.trimEnd(),
  );
}

/** Where to start looking, and why; null if that is simply where the rule noticed. */
export function describeCause(conflict: Conflict, name = NUMBERED): string | null {
  const { misstep, later, cause, detection } = conflict;
  if (misstep !== null) return printable(`${name(cause)}: ${misstep.text} [${misstep.rule}]`);
  if (cause === detection || cause !== later.event) return null;
  return `${name(cause)}; detected in ${name(detection)}`;
}
