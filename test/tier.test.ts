import { expect, test } from '@jest/globals';
import { higherThan, namedFiles, tierFor, tierOf } from './tier.ts';

const isRun = (tier: 'check' | 'ci' | 'nightly', path: string): boolean =>
  !higherThan(tier).some((pattern) => new RegExp(pattern).test(path));

test('a file starts at the tier in its name, or else at check', () => {
  const paths = [
    'raft/peer.test.ts',
    'cli/commands/lab/lab.ci.test.ts',
    'search/all.nightly.test.ts',
  ];
  expect(paths.map((path) => isRun('check', path))).toEqual([true, false, false]);
  expect(paths.map((path) => isRun('ci', path))).toEqual([true, true, false]);
  expect(paths.map((path) => isRun('nightly', path))).toEqual([true, true, true]);
});

test.each(['./a/b-c.ci.test.ts', 'b-c.ci', '/a/b\\-c\\.ci\\.test\\.ts$'])(
  '%s runs only that file of a higher tier',
  (arg) => {
    const ignored = new RegExp(higherThan('check', namedFiles(['-i', arg, 'a/'])).join('|'));
    const paths = ['/a/b-c.ci.test.ts', '/a/d.ci.test.ts', '/a/b-c.nightly.test.ts'];
    expect(paths.filter((path) => !ignored.test(path))).toEqual([paths[0]]);
  },
);

test('a file runs at its own tier, unless a higher one is selected', () => {
  const files = ['a.test.ts', 'a.ci.test.ts', 'a.nightly.test.ts'];
  expect(files.map((file) => tierFor([file], 'check'))).toEqual(['check', 'ci', 'nightly']);
  expect(files.map((file) => tierFor([file], 'ci'))).toEqual(['ci', 'ci', 'nightly']);
});

test('an unknown tier is rejected', () => {
  expect(tierOf('ci')).toBe('ci');
  expect(() => tierOf('daily')).toThrow('TIER: found daily, expected check, ci, nightly');
});
