import { expect, test } from '@jest/globals';
import { createProgress } from './progress.ts';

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
