/** Orders the operations of a history by the times of their events, instead of by their lines. */
import type { Operation } from '../model/operation.ts';
import type { Calls } from './calls.ts';
import type { Source } from './source.ts';

export const ORDERS = ['file', 'time'] as const;

/** What says in which order the events happened: their place in the file, or their `time` fields. */
export type Order = (typeof ORDERS)[number];

/** Operations, and the offset in the text of the event at each value of `began` and `ended`. */
export interface Ordered<I = unknown> {
  readonly operations: readonly Operation<I>[];
  readonly offsets: readonly number[];
}

/** The first event whose time is less than the one before; -1 if there is none, or times are missing. */
export function firstOutOfTime({ times }: Calls): number {
  if (times.some(Number.isNaN)) return -1;
  return times.findIndex((time, i) => i > 0 && time < times[i - 1]!);
}

/**
 * Renumbers the events by time. Operations that meet at one instant overlap. Throws RaftSimError
 * E_SCHEMA if an event has no time, or an operation ends before it begins.
 */
export function orderByTime<I>(
  source: Source,
  { times, offsets }: Calls,
  operations: readonly Operation<I>[],
): Ordered<I> {
  const missing = times.findIndex(Number.isNaN);
  if (missing >= 0) {
    throw source.error('E_SCHEMA', offsets[missing]!, 'no time', 'a time, to order the events by');
  }
  const isEnd = new Uint8Array(times.length);
  for (const { began, ended } of operations) {
    if (ended === Infinity) continue;
    isEnd[ended] = 1;
    if (times[ended]! >= times[began]!) continue;
    const expected = `at least ${times[began]}, the time of its invocation at ${source.place(offsets[began]!)}`;
    const hint = 'Pass --order file to ignore the times.';
    throw source.error('E_SCHEMA', offsets[ended]!, `time ${times[ended]}`, expected, hint);
  }
  const events = times.map((_, i) => i);
  events.sort((a, b) => times[a]! - times[b]! || isEnd[a]! - isEnd[b]! || a - b);
  const ranks = new Int32Array(events.length);
  events.forEach((event, rank) => (ranks[event] = rank));
  return {
    operations: operations
      .map((each) => ({ ...each, began: ranks[each.began]!, ended: ranks[each.ended] ?? Infinity }))
      .sort((a, b) => a.began - b.began),
    offsets: events.map((event) => offsets[event]!),
  };
}
