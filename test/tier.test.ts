import { expect, jest, test } from '@jest/globals';
import { isCi, leading, namesCiFile, scaleOf, sized } from './tier.ts';

test.each([
  [{}, 2, 'a'],
  [{ SCALE: '3' }, 2, 'a'],
  [{ TIER: 'ci' }, 5, 'ab'],
  [{ TIER: 'ci', SCALE: '3' }, 15, 'abcdefg'],
])('with %j, a sample has the size %d and a table the rows %s', (env, size, rows) => {
  jest.replaceProperty(process, 'env', env);
  expect([sized(2, 5), leading([...'abcdefg'], 1, 2).join('')]).toEqual([size, rows]);
});

test.each([
  ['./a/b-c.ci.test.ts', true],
  ['b-c.ci', true],
  ['/a/b\\-c\\.ci\\.test\\.ts$', true],
  ['test/ci-examples.test.ts', false],
  ['--ci', false],
])('the argument %s names a file of the CI tier: %s', (arg, expected) => {
  expect(namesCiFile(['-i', arg, 'a/'])).toBe(expected);
});

test('an unknown tier or scale is rejected', () => {
  expect(() => isCi('nightly')).toThrow('TIER: found nightly, expected check or ci');
  expect(() => scaleOf('0.5')).toThrow('SCALE: found 0.5, expected a positive integer');
});
