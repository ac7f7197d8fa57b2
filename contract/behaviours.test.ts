import { expect, test } from '@jest/globals';
import { CHECKS_VERSION } from '../sim/check/invariants/rules.ts';
import { BEHAVIOURS, hasBehaviour } from './behaviours.ts';

test('a run has a behaviour from the version that introduced it, and a new run has it too', () => {
  const versions = [1, 2, 3, 4, undefined];
  const found = versions.map((checksVersion) => hasBehaviour({ checksVersion }, 'runningClock'));
  expect(found).toEqual([false, false, true, true, true]);
});

// A file of the current version is read as a new run, so it would get a later behaviour too.
test('no behaviour is later than the version that files record', () => {
  expect(Object.entries(BEHAVIOURS).filter(([, since]) => since > CHECKS_VERSION)).toEqual([]);
});
