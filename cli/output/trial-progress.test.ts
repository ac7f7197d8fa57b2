import { expect, test } from '@jest/globals';
import { trialProgress, trialStep } from '../../sim/peer/trial-step.ts';
import { reportTrialSteps } from './trial-progress.ts';

test('a trial run reports every ten seconds, and the time between two runs does not count', () => {
  const printed = [];
  let now = 0;
  trialProgress.onStep = reportTrialSteps(
    () => printed.push(now),
    () => now,
  );
  for (now of [30, 35, 40, 45, 50, 55, 200, 205]) trialStep(1, 'timer', () => null);
  delete trialProgress.onStep;
  expect(printed).toEqual([40, 50]);
});
