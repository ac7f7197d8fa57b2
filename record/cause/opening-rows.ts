/** Chooses the line at which a debugger opens an event. */
import type { HistoryRow } from '../source.ts';
import type { Conflict } from './conflict-type.ts';

/**
 * Orders the rows that have a line, as those that rank before the lines of the suspects and those that rank after.
 * The step of a stall starts with its change and ends with its timers. In other histories, the last row is decisive.
 */
export function openingRows({ history, stall, misstep }: Conflict): [HistoryRow[], HistoryRow[]] {
  const rows = history?.rows.filter(({ stack }) => stack.length > 0) ?? [];
  const actions = rows.filter(({ isContext }) => !isContext);
  const context = rows.filter(({ isContext }) => isContext).toReversed();
  return stall && !misstep ? [actions, context] : [[], [...actions.toReversed(), ...context]];
}
