import { expect, test } from '@jest/globals';
import { isSetAside } from './bugs.ts';
import { describeComparison } from './compare.ts';
import { estimatesOf, fit } from './fit.ts';

const CELLS = ['small traffic', 'small macros', 'small chaos', 'large traffic'];

/** Each cell has run a thousand times, for a millisecond each. */
const foundBy = (finder, finds) =>
  Object.fromEntries(
    CELLS.map((cell) => [cell, { runs: 1_000, seconds: 1, finds: cell === finder ? finds : 0 }]),
  );

test('a rare bug counts for more than further finds of a common one, and no cell is dropped', () => {
  const journal = new Map([
    ['pure:common', foundBy('small traffic', 900)],
    ['pure:rare', foundBy('small macros', 20)],
    ['pure:rare too', foundBy('small macros', 20)],
    ['pure:rare again', foundBy('small macros', 20)],
    ['pure:hung', null],
  ]);
  const weights = fit(estimatesOf(journal));
  expect(weights['small macros']).toBeGreaterThan(2 * weights['small traffic']);
  expect(weights['small chaos']).toBeGreaterThan(weights['small macros'] / 20);
});

const ROWS = Array.from({ length: 30 }, (_, i) => i).filter((i) => !isSetAside(`pure:${i}`));

test('a comparison rates only the bugs that were set aside, and names each that one side misses', () => {
  const side = (finds, lost) =>
    new Map(
      Array.from({ length: 30 }, (_, i) => [
        `pure:${i}`,
        { default: i === lost ? { seconds: 10, finds: 0 } : { seconds: 1, finds, first: 1 } },
      ]),
    );
  // The rates are 1.5 and 4.5, because each count gets half a find more.
  expect(describeComparison(side(1, ROWS[0]), side(4, ROWS[1]))).toEqual([
    '30 of 30 bugs were measured on both sides.',
    'Failing seeds per CPU second of the bugs that were set aside, new to old: 3.00 (3.00 to 3.00), 9 bugs',
    '  pure: 3.00 (3.00 to 3.00), 9 bugs',
    'Found within 10 CPU seconds: 29 by the old, and 29 by the new.',
    'Only by the old:',
    `  pure:${ROWS[1]}`,
    'Only by the new:',
    `  pure:${ROWS[0]}`,
  ]);
});
