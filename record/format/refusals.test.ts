import { expect, test } from '@jest/globals';
import { OTHER_MESSAGES, type Refusals } from '../../sim/check/refusals.ts';
import { describeRefusals, listRefusals } from './refusals.ts';

const describeAll = (refusals: Refusals): readonly string[] =>
  describeRefusals(listRefusals(refusals));

test('nothing is said if no call failed', () => {
  expect(describeAll({})).toEqual([]);
});

test('the three most frequent messages are quoted, and the others counted', () => {
  expect(describeAll({ e: 1, d: 2, c: 2, b: 2, 'a\u0007': 1_500 })).toEqual([
    '1,500 calls failed with "a\\u{7}"',
    '2 calls failed with "b"',
    '2 calls failed with "c"',
    '3 calls failed with 2 other messages',
  ]);
});

test('the messages without a count of their own come last, however frequent they are', () => {
  expect(describeAll({ [OTHER_MESSAGES]: 90, a: 1 })).toEqual([
    '1 call failed with "a"',
    '90 calls failed with at least 1 other message',
  ]);
});
