import { expect, test } from '@jest/globals';
import { toJsonValue } from './variables.ts';

test.each([
  [[1, '2', 'a b'], { 1: 0, 2: 1, 'a b': 2 }],
  [[1, '1'], { 1: 0, '"1"': 1 }],
  [[{ a: 1 }, 'b'], { '{a: 1}': 0, b: 1 }],
])('the clipboard has every key of a Map with %j, without needless quotes', (keys, expected) => {
  expect(toJsonValue(new Map(keys.map((key, at) => [key, at])))).toEqual(expected);
});
