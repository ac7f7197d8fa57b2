import { expect, test } from '@jest/globals';
import { LogOrder } from './log-order.ts';

/** Each key has a counter, and an operation returns its new value. */
const counters = {
  initial: 0,
  part: (key) => key,
  apply: (count) => [count + 1, count + 1],
  nextStates: (count, _key, output) => ((output ?? count + 1) === count + 1 ? [count + 1] : []),
};

const at = (index, id, output?, key = 'a') => [id, index, { input: key, output }];

test.each([
  ['answers in the order of the log', [at(2, 1, 2), at(1, 2, 1)], true],
  ['answers in another order', [at(1, 1, 2), at(2, 2, 1)], false],
  ['two operations at one index', [at(1, 1, 1), at(1, 2, 2)], true],
  ['an unanswered operation with an effect', [at(1, 1), at(2, 2, 2)], true],
  ['an unanswered operation without an effect', [at(1, 1), at(2, 2, 1)], true],
  ['an answered operation without an effect', [at(1, 1), at(2, 2, 1), at(1, 1, 1)], false],
  ['a late answer that keeps its place', [at(1, 1), at(1, 2, 2), at(1, 1, 1)], true],
  ['an operation that moves behind another', [at(1, 1, 2), at(2, 2, 1), at(3, 1, 2)], true],
  ['two independent keys', [at(1, 1, 1), at(2, 2, 1, 'b')], true],
  ['a wrong answer for one of two keys', [at(1, 1, 1), at(2, 2, 2, 'b')], false],
])('%s', (_, operations, isAccepted) => {
  const order = new LogOrder(counters);
  for (const each of operations) order.place(...each);
  expect([order.isAccepted, order.clone().isAccepted]).toEqual([isAccepted, isAccepted]);
});

test('a clone is independent', () => {
  const order = new LogOrder(counters);
  order.place(...at(1, 1, 1));
  order.clone().place(...at(2, 2, 7));
  expect(order.isAccepted).toBe(true);
});
