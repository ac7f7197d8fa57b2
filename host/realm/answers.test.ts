import { expect, test } from '@jest/globals';
import { packAnswer, unpackAnswer } from './answers.ts';

const carried = (answer: unknown): unknown =>
  unpackAnswer(JSON.parse(JSON.stringify(packAnswer(answer))));

test.each([
  ['text'],
  [null],
  [0],
  [false],
  [2n ** 70n],
  [NaN],
  [-Infinity],
  [[1, null, { version: 3n }]],
  [new Map([['key', new Set([1, 2n])]])],
  [Uint8Array.of(1, 255)],
])('the answer %p survives JSON', (answer) => {
  expect(carried(answer)).toEqual(answer);
});

test('an instance keeps its fields and the name of its class', () => {
  class Found {
    version = 1n;
  }
  const arrived = carried(new Found());
  expect([arrived.constructor.name, Object.entries(arrived)]).toEqual(['Found', [['version', 1n]]]);
});

test('plain data is copied as it is, so that a later write cannot change an answer', () => {
  const answer = { values: [1, 'a'] };
  const packed = packAnswer(answer);
  answer.values.pop();
  expect(packed).toEqual({ values: [1, 'a'] });
});
