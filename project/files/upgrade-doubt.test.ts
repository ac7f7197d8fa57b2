import { expect, test } from '@jest/globals';
import { packageVersion } from '../../lib/node/package-version.ts';
import { upgradeDoubt } from './upgrade-doubt.ts';

const FAILURE = {
  engine: { version: '0.15.0' },
  peer: { name: 'raft' },
  expect: { property: 'Vote Once' },
};

test.each([
  ['a failure of an earlier release', {}, 'pass', 'unknown'],
  ['a failure of a later release', { engine: { version: '99.0.0' } }, 'pass', 'unknown'],
  ['a failure of this release', { engine: { version: packageVersion() } }, 'pass', undefined],
  ['a failure that fails again', {}, 'violation', undefined],
  ['a recorded pass', { expect: { property: null } }, 'pass', undefined],
  ['a file without an outcome', { expect: null }, 'pass', undefined],
  ['an accepted pass', { acknowledgedDrift: '0123456789abcdef' }, 'pass', undefined],
])('the doubt about %s', (_, changes, verdict, code) => {
  expect(upgradeDoubt({ ...FAILURE, ...changes }, { verdict })?.code).toBe(code);
});
