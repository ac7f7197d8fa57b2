/**
 * Counts the errors with which calls fail, by message. An error that an adapter takes for a refusal
 * may really be a bug, so summaries list them.
 */

/** The number of calls that failed with each message. */
export type Refusals = Readonly<Record<string, number>>;

export const NO_REFUSALS: Refusals = {};

/** The key under which the messages beyond {@link MAX_MESSAGES} are counted. */
export const OTHER_MESSAGES = '';

const MAX_MESSAGES = 64;
const MAX_CHARACTERS = 100;

/** Adds one failed call. Words with digits are masked, because they name servers, terms and requests. */
export function withRefusal(refusals: Refusals, message: string): Refusals {
  const [line = ''] = message.trim().split('\n', 1);
  const key = line.slice(0, MAX_CHARACTERS).replaceAll(/[\w.-]*\d\w*/g, '#') || 'no message';
  return addRefusals(refusals, { [key]: 1 });
}

/**
 * Sums two tables. The messages that sort first are kept, so the result does not depend on the order
 * in which runs are added.
 */
export function addRefusals(a: Refusals, b: Refusals): Refusals {
  if (b === NO_REFUSALS) return a;
  const counts = new Map(Object.entries(a));
  const add = (message: string, count: number): unknown =>
    counts.set(message, (counts.get(message) ?? 0) + count);
  for (const [message, count] of Object.entries(b)) add(message, count);
  const named = [...counts.keys()].filter((message) => message !== OTHER_MESSAGES).sort();
  for (const message of named.slice(MAX_MESSAGES)) {
    add(OTHER_MESSAGES, counts.get(message)!);
    counts.delete(message);
  }
  return Object.fromEntries([...counts].sort(([x], [y]) => (x < y ? -1 : 1)));
}
