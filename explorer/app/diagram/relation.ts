/** The happens-before relation (Lamport, CACM 1978) to the selected event, for highlighting. */
import type { MessageData, RunData } from '../../data/run-data.ts';
import type { Ink } from './shapes.ts';

/** `none` means that highlighting is off, and `apart` that the events are concurrent. */
export type Relation = 'none' | 'self' | 'past' | 'future' | 'apart';

/** The opacity of what is concurrent with the selected event. */
export const DIM = 0.2;

/** Returns a function that classifies events by their relation to `selected`. */
export function relationTo(
  run: RunData,
  selected: number,
  asked: boolean,
): (event: number) => Relation {
  // An event at no server is not part of the causal order.
  if (!asked || selected < 0 || run.event(selected).node === 0) return () => 'none';
  return (event) => {
    // The message was sent at start-up, or in an event that did not complete.
    if (event < 0 || event >= run.length) return 'apart';
    if (event === selected) return 'self';
    if (event < selected) return run.isBefore(event, selected) ? 'past' : 'apart';
    return run.isBefore(selected, event) ? 'future' : 'apart';
  };
}

/** A message belongs to the past if its arrival does, and to the future if its sending does. */
export function relationOfMessage(
  { sentIn, arrivals }: MessageData,
  relate: (event: number) => Relation,
): Relation {
  for (const arrival of arrivals) {
    const relation = relate(arrival);
    if (relation === 'past' || relation === 'self') return 'past';
  }
  const relation = relate(sentIn);
  if (relation === 'none') return 'none';
  return relation === 'self' || relation === 'future' ? 'future' : 'apart';
}

/** Returns the highlight colour, or null to keep the normal colour. */
export function inkOfRelation(relation: Relation): Ink | null {
  if (relation === 'self') return 'accent';
  return relation === 'past' || relation === 'future' ? relation : null;
}
