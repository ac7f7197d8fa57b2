import { expect, test } from '@jest/globals';
import { higherThan, tierOf } from './tier.ts';

const isRun = (tier: 'check' | 'ci' | 'nightly', path: string): boolean =>
  !higherThan(tier).some((pattern) => new RegExp(pattern).test(path));

test('a file starts at the tier in its name, or else at check', () => {
  const paths = ['raft/peer.test.ts', 'lab/cli/lab.ci.test.ts', 'search/all.nightly.test.ts'];
  expect(paths.map((path) => isRun('check', path))).toEqual([true, false, false]);
  expect(paths.map((path) => isRun('ci', path))).toEqual([true, true, false]);
  expect(paths.map((path) => isRun('nightly', path))).toEqual([true, true, true]);
});

test('an unknown tier is rejected', () => {
  expect(tierOf('ci')).toBe('ci');
  expect(() => tierOf('daily')).toThrow('TIER: found daily, expected check, ci, nightly');
});
