// @isolated: it replaces the timers.
import { expect, jest, test } from '@jest/globals';
import { recentRate } from './format.ts';
import { createProgress, showStage } from './progress.ts';

/** The times at which lines are printed, given an update every second. */
function secondsOfLines(quietMs?: number): readonly number[] {
  const seconds: number[] = [];
  let ms = 0;
  const progress = createProgress<null>({
    terminal: {
      out: () => undefined,
      err: () => seconds.push(ms / 1_000),
      style: (_, text) => text,
      data: () => undefined,
      styleErr: (_, text) => text,
    },
    isTTY: false,
    nowMs: () => ms,
    share: () => 0,
    describe: () => '',
    ...(quietMs === undefined ? {} : { quietMs }),
  });
  for (; ms <= 12_000; ms += 1_000) progress.update(null);
  return seconds;
}

test('prints a line every five seconds', () => {
  expect(secondsOfLines()).toEqual([5, 10]);
});

test('prints the first line sooner or later on request', () => {
  expect(secondsOfLines(2_000)).toEqual([2, 7, 12]);
});

test('the rate is that of the last five seconds', () => {
  const describe = recentRate();
  const at = (seconds, done) => describe({ done, events: 10 * done }, 'seeds', 1_000 * seconds);
  expect([at(2, 2), at(5, 10), at(9, 142), at(10, 210)]).toEqual([
    '2 seeds (1/s), 10 events/s',
    '10 seeds (2/s), 20 events/s',
    '142 seeds (20/s), 200 events/s',
    '210 seeds (40/s), 400 events/s',
  ]);
});

test('a stage is named until it ends', () => {
  jest.useFakeTimers();
  const lines = [];
  const end = showStage({ err: (line) => lines.push(line) }, 'confirming');
  jest.advanceTimersByTime(11_000);
  end();
  jest.advanceTimersByTime(11_000);
  jest.useRealTimers();
  expect(lines).toEqual(['5.0 s: confirming', '10.0 s: confirming']);
});
