/** @isolated It replaces the timers. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { countStepsIn, enterStep, leaveStep } from '../../sim/peer/purity-guard.ts';
import { inWorker } from '../failures/rerun.ts';
import { sideThread } from '../engine/side-thread.ts';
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

test('the time of a rerun grows with the length and the time of the original run', async () => {
  const perform = jest.spyOn(sideThread(), 'perform').mockResolvedValue({});
  const timeFor = async (events) => {
    await inWorker('rerun', null, null, 'a seed', events);
    return perform.mock.lastCall[2].runMs;
  };
  expect([await timeFor(300), await timeFor(10_000)]).toEqual([43_000, 140_000]);
  // The watchdog sees each of these runs take steps for two seconds.
  watch(21);
  expect(await timeFor(300)).toBe(103_000);
});

const ENDLESS = ['a run that keeps taking steps and does not end'];

test('a run that keeps taking steps is given up only if it exceeds its bounds', () => {
  expect(watch(Infinity)).toEqual([]);
  expect(watch(Infinity, { steps: 100, runMs: 1e6, extraMs: 0 })).toEqual(ENDLESS);
  expect(watch(Infinity, { steps: 1e6, runMs: 0, extraMs: 0 })).toEqual([
    'time ran out after 30 s',
  ]);
  expect(watch(90, { steps: 100, runMs: 0, extraMs: 0 })).toEqual([]);
});
