import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ROW, Rows, findFolds, topToShow } from './rows.ts';

const folds = [
  { before: 2, gapUs: 50_000 },
  { before: 3, gapUs: 60_000 },
];

describe('rows', () => {
  test('a fold takes its own row, above the event after the gap', () => {
    const rows = new Rows(5, folds);
    expect(rows.count).toBe(7);
    expect([0, 1, 2, 3, 4].map((event) => rows.rowOf(event))).toEqual([0, 1, 3, 5, 6]);
    expect([0, 1, 2, 3, 4, 5, 6].map((row) => rows.at(row))).toEqual([
      { event: 0 },
      { event: 1 },
      { fold: folds[0] },
      { event: 2 },
      { fold: folds[1] },
      { event: 3 },
      { event: 4 },
    ]);
  });

  test('joined events share a row', () => {
    const rows = new Rows(8, [{ before: 5, gapUs: 50_000 }], [2, 3, 6]);
    expect(rows.count).toBe(6);
    expect([0, 1, 2, 3, 4, 5, 6, 7].map((event) => rows.rowOf(event))).toEqual([
      0, 1, 1, 1, 2, 4, 4, 5,
    ]);
    expect([0, 1, 2, 4, 5].map((row) => rows.at(row))).toEqual(
      [0, 1, 4, 5, 7].map((event) => ({ event })),
    );
    expect(rows.eventAt(1.5 * ROW)).toBe(1);
    expect(rows.eventAt(5.5 * ROW)).toBe(7);
  });

  test('the pointer selects the event of the row, or the one below a fold', () => {
    const rows = new Rows(5, folds);
    expect(rows.eventAt(1.5 * ROW)).toBe(1);
    expect(rows.eventAt(2.5 * ROW)).toBe(2);
    expect(rows.eventAt(3.5 * ROW)).toBe(2);
    expect(rows.eventAt(1_000 * ROW)).toBe(4);
    expect(rows.eventAt(-5)).toBe(0);
  });

  test('converts between events and rows in both directions, for any folds', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: 1, max: 40 })), (places) => {
        const sorted = places.sort((a, b) => a - b).map((before) => ({ before, gapUs: 1 }));
        const rows = new Rows(41, sorted);
        for (let event = 0; event < 41; event++) {
          expect(rows.at(rows.rowOf(event))).toEqual({ event });
          expect(rows.eventAt(rows.yOf(event))).toBe(event);
        }
        const seen = Array.from({ length: rows.count }, (_, row) => rows.at(row));
        expect(seen.filter((each) => 'fold' in each)).toHaveLength(places.length);
      }),
    );
  });
});

describe('silences', () => {
  test('are gaps far above the mean and long enough to notice', () => {
    const times = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map((i) => i * 1_000);
    expect(findFolds([...times, 9_000 + 400_000])).toEqual([]);
    const many = Array.from({ length: 200 }, (_, i) => i * 1_000 + (i >= 150 ? 400_000 : 0));
    expect(findFolds(many)).toEqual([{ before: 150, gapUs: 401_000 }]);
    // The same shape in microseconds would go unnoticed.
    expect(findFolds(many.map((time) => time / 1_000))).toEqual([]);
  });

  test('a run of no events or one has none', () => {
    expect(findFolds([])).toEqual([]);
    expect(findFolds([5])).toEqual([]);
  });
});

describe('scrolling to the selection', () => {
  test('does not scroll if the row is visible', () => {
    expect(topToShow(500, 300, 400, 10_000)).toBe(300);
  });

  test('scrolls minimally to a near row, and centres a distant one', () => {
    expect(topToShow(700, 300, 400, 10_000)).toBe(700 + 5 * ROW - 400);
    expect(topToShow(5_000, 300, 400, 10_000)).toBe(5_000 - 160);
  });

  test('always ends with the row in the pane', async () => {
    const rows = fc.integer({ min: 1, max: 5_000 });
    await fc.assert(
      fc.property(rows, rows, rows, fc.integer({ min: 2 * ROW, max: 900 }), (a, b, old, height) => {
        const total = Math.max(a, b) * ROW;
        const y = (Math.min(a, b) - 1) * ROW;
        const top = topToShow(y, old, height, total);
        expect(top).toBeGreaterThanOrEqual(0);
        expect(y).toBeGreaterThanOrEqual(top);
        expect(y + ROW).toBeLessThanOrEqual(top + height);
      }),
    );
  });
});
