import { expect, test } from '@jest/globals';
import { hasBehaviour } from './named-rules.ts';

test('a run has a behaviour from the version that introduced it, and a new run has it too', () => {
  const versions = [1, 2, 3, 4, undefined];
  const found = versions.map((checksVersion) => hasBehaviour({ checksVersion }, 'runningClock'));
  expect(found).toEqual([false, false, true, true, true]);
});
