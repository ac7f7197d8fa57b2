import { expect, test } from '@jest/globals';
import { describeDivergence } from './divergence.ts';
import { goldenEvents } from './runs.ts';

const EVENTS = goldenEvents('3').slice(0, 200);

test('identical runs do not diverge', () => {
  expect(describeDivergence(EVENTS, EVENTS)).toBe('');
});

test('the first event that differs is named, with its fields', () => {
  const other = EVENTS.map((event, i) =>
    i < 117 ? event : event.replace('"timeUs":', '"timeUs":1'),
  );
  const { timeUs } = JSON.parse(EVENTS[117]!) as { readonly timeUs: number };
  expect(describeDivergence(EVENTS, other)).toBe(
    `first differs in #117: timeUs is 1${timeUs}, expected ${timeUs}`,
  );
});

test('a run that ends too early or too late diverges', () => {
  expect(describeDivergence(EVENTS, EVENTS.slice(0, 90))).toBe('ends before #90');
  expect(describeDivergence(EVENTS.slice(0, 90), EVENTS)).toBe('continues after #90');
});
