import { expect, test } from '@jest/globals';
import { isExcerpt, refreshed } from './excerpt.ts';

const OUTPUT = '    History of term 2\n      n1 votes\n      n2 leads at line 7\n    Verdict bad';

test.each([
  ['History of term 2\n  n1 votes', true],
  ['History of term 2\n...\nVerdict bad', true],
  ['History of term 2\nVerdict bad', false],
  ['Verdict bad\n...\nHistory of term 2', false],
  ['n1 votes\n...\nn1 votes', false],
])('%j is an excerpt: %s', (shown, expected) => {
  expect(isExcerpt(shown, OUTPUT)).toBe(expected);
});

test('an update replaces the outdated parts, and keeps the indentation of the page', () => {
  expect(refreshed('History of term 1\n  n2 leads at line 5\n...\nVerdict', OUTPUT)).toBe(
    'History of term 2\n  n1 votes\n  n2 leads at line 7\n...\nVerdict',
  );
});
