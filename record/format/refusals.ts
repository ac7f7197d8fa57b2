/** Lists the errors with which calls failed, for summaries and reports. */
import { printable } from '../../lib/errors.ts';
import { OTHER_MESSAGES, type Refusals } from '../../sim/check/refusals.ts';
import { plural } from './format.ts';

/** How many calls failed with one message. */
export interface RefusalCount {
  /**
   * The start of the message's first line, with `#` for each word that has a digit and with control
   * characters escaped. Null stands for all messages beyond the 64 that are counted separately.
   */
  readonly message: string | null;
  readonly count: number;
}

/** How many messages a summary quotes. */
const MAX_QUOTED = 3;

/** Sorts the messages by frequency, and then by text. Those without a count of their own come last. */
export function listRefusals(refusals: Refusals): readonly RefusalCount[] {
  const named = Object.entries(refusals)
    .filter(([message]) => message !== OTHER_MESSAGES)
    .toSorted(([a, m], [b, n]) => n - m || (a < b ? -1 : 1))
    .map(([message, count]) => ({ message: printable(message), count }));
  const others = refusals[OTHER_MESSAGES];
  return others === undefined ? named : [...named, { message: null, count: others }];
}

/** One line for each of the most frequent messages, and one for all others. Empty if no call failed. */
export function describeRefusals(refusals: readonly RefusalCount[]): readonly string[] {
  const quoted = refusals.slice(0, MAX_QUOTED).filter(({ message }) => message !== null);
  const lines = quoted.map(
    ({ message, count }) => `${plural(count, 'call')} failed with "${message}"`,
  );
  const rest = refusals.slice(quoted.length);
  if (rest.length === 0) return lines;
  const calls = plural(
    rest.reduce((sum, { count }) => sum + count, 0),
    'call',
  );
  const bound = rest.at(-1)!.message === null ? 'at least ' : '';
  return [...lines, `${calls} failed with ${bound}${plural(rest.length, 'other message')}`];
}
