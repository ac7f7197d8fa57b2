/** Finds the pause of a goroutine that a failure probably needs. That is a guess, and never a cause. */
import type { Recording } from '../recording.ts';
import type { Locator } from '../source.ts';
import type { Conflict } from './conflict-type.ts';
import { mayPause } from './paused.ts';
import type { Side } from './references.ts';

/** A longer run has many pauses that do no harm. */
const MAX_EVENTS = 500;

/**
 * Returns the pause after which the line of one of `sides` acted. Otherwise it returns the last one after
 * which a goroutine changed its server, although the term or role had changed since its previous critical section.
 */
export function findPause(
  recording: Recording,
  sides: readonly Side[],
  locate: Locator,
): Conflict['pause'] {
  const { events } = recording;
  if (!mayPause(recording) || events.length > MAX_EVENTS) return undefined;
  const focus = { actions: [], isOutdated: true };
  const outdated = (): Omit<Side, 'text'> | undefined =>
    locate(
      recording,
      events.map((_, event) => ({ event, focus })),
    )
      .flatMap((source, event) =>
        source?.pause === undefined ? [] : { event, node: events[event]!.node, source },
      )
      .at(-1);
  const side = sides.find(({ source }) => source?.pause !== undefined) ?? outdated();
  if (side === undefined) return undefined;
  const { event, node, source } = side;
  const { place, meanwhile, changesRole } = source!.pause!;
  const text = `a goroutine of n${node} continued after a pause, during which other code ${meanwhile}`;
  return { event, node, text, source: place, changesRole };
}
