import { expect, test } from '@jest/globals';
import { forgetProperties, Memory } from './memory.ts';

test('a value is kept for its memory and its tested object, until all are forgotten', () => {
  const [first, second, peer] = [new Memory(), new Memory(), {}];
  expect([first.of(peer, 1), first.of(peer, 2)]).toEqual([1, 1]);
  expect([second.of(peer, 3), first.of({}, 4)]).toEqual([3, 4]);
  forgetProperties();
  expect(first.of(peer, 5)).toBe(5);
});
