/** The tests that ../test-score.ci.test.ts scores. The one of `square` is weak on purpose. */
import { existsSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { ANSWER, double, square } from './sample.ts';

test('the built program exists', () => {
  expect(existsSync(`${process.env['TEST_PROGRAM']}/dist`)).toBe(true);
});

test('the sample computes its values', () => {
  expect(ANSWER).toMatchInlineSnapshot(`42`);
  expect(double(3)).toMatchInlineSnapshot(`6`);
  expect(square(1)).toMatchInlineSnapshot(`1`);
});
