/** Finds the pause of a goroutine that a failure probably needs. That is a guess, and never a cause. */
import type { Conflict } from './conflict-type.ts';
import type { Side } from './references.ts';

/** Returns the pause after which the line of one of `sides` acted. */
export function findPause(sides: readonly Side[]): Conflict['pause'] {
  const { event, node, source } = sides.find((it) => it.source?.pause !== undefined) ?? {};
  if (event === undefined || node === undefined) return undefined;
  const { place, meanwhile } = source!.pause!;
  const text = `a goroutine of n${node} continued after a pause, during which other code ${meanwhile}`;
  return { event, node, text, source: place };
}
