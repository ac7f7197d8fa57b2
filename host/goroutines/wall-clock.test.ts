import { expect, jest, test } from '@jest/globals';
import { WallClock, wallClockMs } from './wall-clock.ts';

const sharedAt = (nowUs: number) => ({ nowUs, markRead: jest.fn(), advanceTo: jest.fn() });

test('the wall clock counts whole milliseconds from the start of the run', () => {
  expect(wallClockMs(2_999) - wallClockMs(0)).toBe(2);
});

test('a server catches up with the shared clock, and moves that past its own readings', () => {
  const [clock, shared] = [new WallClock(10), sharedAt(100)];
  expect(clock.begin(shared, 300)).toBe(700);
  clock.end(shared, 500);
  expect(shared.markRead).toHaveBeenCalled();
  expect(shared.advanceTo.mock.calls).toEqual([[121]]);
  // An earlier reading of the monotonic clock does not count, and the offset never shrinks.
  expect([clock.begin(sharedAt(200), 400), clock.begin(sharedAt(200), 900)]).toEqual([
    1_500, 1_500,
  ]);
});
