/** An agent pays for each byte that it reads, and a peer may put anything into a state. */
import { printable } from '../../../lib/errors.ts';

export const MOST_BYTES = 6_000;
const LONGEST_LINE = 500;
/** Room for the remark on what is left out. */
const REMARK_BYTES = 60;

/** The lines as a text of at most {@link MOST_BYTES}, which says what it leaves out. */
export function bounded(lines: readonly string[]): string {
  const kept: string[] = [];
  let room = MOST_BYTES - REMARK_BYTES;
  for (const line of lines) {
    const safe = printable(line, LONGEST_LINE);
    room -= Buffer.byteLength(safe) + 1;
    if (room < 0)
      return [...kept, `[${lines.length - kept.length} more lines: ask for less]`].join('\n');
    kept.push(safe);
  }
  return kept.join('\n');
}
