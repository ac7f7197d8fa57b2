/** @isolated It replaces the timers. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { countStepsIn, enterStep, leaveStep } from '../../sim/peer/purity-guard.ts';
import { attachStatus, beginRun, createStatus } from './status.ts';
import { describeLoss, startWatchdog, type RunBounds } from './watchdog.ts';

afterEach(() => {
  jest.useRealTimers();
  countStepsIn(new Int32Array(1));
});

/** Takes ten steps a second for a minute, in runs of `runSteps`. Returns the watchdog's findings. */
function watch(runSteps: number, bounds?: RunBounds): string[] {
  jest.useFakeTimers();
  const status = createStatus();
  const losses: string[] = [];
  attachStatus(status);
  const stop = startWatchdog(status, (loss) => losses.push(describeLoss(loss)), bounds);
  for (let step = 0; step < 600; step++) {
    beginRun(Math.floor(step / runSteps));
    enterStep(1, 'timer');
    leaveStep();
    jest.advanceTimersByTime(100);
  }
  stop();
  return losses;
}

const ENDLESS = ['a run that keeps taking steps and does not end'];

test('a run that keeps taking steps is given up only if it exceeds its bounds', () => {
  expect(watch(Infinity)).toEqual([]);
  expect(watch(Infinity, { steps: 100, extraMs: 1e6 })).toEqual(ENDLESS);
  expect(watch(Infinity, { steps: 1e6, extraMs: 0 })).toEqual(ENDLESS);
  expect(watch(90, { steps: 100, extraMs: 0 })).toEqual([]);
});
