import { expect, test } from '@jest/globals';
import { Outcomes } from './outcomes.ts';

test('runs equal candidates once, and tells apart commands that JSON cannot', () => {
  const outcomes = new Outcomes();
  let runs = 0;
  const outcomeOf = (command) =>
    outcomes.of(
      1,
      () => [{ do: 'propose', command }],
      () => ++runs,
    );
  const commands = ['a', 'b', 1n, new Set([1]), new Set([2])];
  expect([...commands, ...commands].map(outcomeOf)).toEqual([1, 2, 3, 4, 5, 1, 2, 3, 4, 5]);
});
