import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  geometricMean,
  geometricMeanInterval,
  mean,
  meanInterval,
  censoredMedian,
  wilson,
} from './statistics.ts';

const events = fc.array(fc.integer({ min: 1, max: 300_000 }), { minLength: 1, maxLength: 40 });

describe('means', () => {
  test('match a worked example', () => {
    expect(mean([1, 2, 6])).toBe(3);
    expect(geometricMean([1, 10, 100])).toBeCloseTo(10, 12);
  });

  test('the geometric mean never exceeds the arithmetic mean', async () => {
    await fc.assert(
      fc.property(events, (values) => {
        expect(geometricMean(values)).toBeLessThanOrEqual(mean(values) * (1 + 1e-12));
      }),
    );
  });
});

describe('the median', () => {
  test('is the number of events by which half of the trials had found the bug', () => {
    expect(censoredMedian([50, 10, 30], 3)).toBe(30);
    expect(censoredMedian([10, 20, 30, 40], 4)).toBe(20);
    expect(censoredMedian([10, 20], 4)).toBe(20);
    expect(censoredMedian([10, 20], 5)).toBeNull();
    expect(censoredMedian([], 1)).toBeNull();
  });

  test('splits the trials', async () => {
    await fc.assert(
      fc.property(events, fc.nat(40), (found, lost) => {
        const trials = found.length + lost;
        const median = censoredMedian(found, trials);
        if (median === null) expect(2 * found.length).toBeLessThan(trials);
        else {
          expect(2 * found.filter((each) => each <= median).length).toBeGreaterThanOrEqual(trials);
          expect(2 * found.filter((each) => each < median).length).toBeLessThan(trials);
        }
      }),
    );
  });
});

describe("Wilson's interval", () => {
  // As scipy.stats.binomtest(...).proportion_ci(method='wilson') computes them.
  test.each([
    [0, 10, 0, 0.27753279986],
    [3, 10, 0.10779126741, 0.60322185254],
    [7, 30, 0.11792388144, 0.40928326158],
    [10, 10, 0.72246720014, 1],
  ])('%i of %i', (found, trials, low, high) => {
    const interval = wilson(found, trials);
    expect(interval.low).toBeCloseTo(low, 10);
    expect(interval.high).toBeCloseTo(high, 10);
  });

  test('contains the proportion, and is symmetric', async () => {
    await fc.assert(
      fc.property(fc.nat(100), fc.nat(100), (found, lost) => {
        fc.pre(found + lost > 0);
        const { low, high } = wilson(found, found + lost);
        const mirrored = wilson(lost, found + lost);
        expect(low).toBeLessThanOrEqual(found / (found + lost));
        expect(high).toBeGreaterThanOrEqual(found / (found + lost));
        expect(low).toBeCloseTo(1 - mirrored.high, 12);
        expect(high).toBeCloseTo(1 - mirrored.low, 12);
      }),
    );
  });
});

describe('the bootstrap interval', () => {
  test('is a single point for identical values', () => {
    expect(meanInterval([7, 7, 7])).toEqual({ low: 7, high: 7 });
    expect(geometricMeanInterval([4, 4]).low).toBeCloseTo(4, 12);
    expect(geometricMeanInterval([4, 4]).high).toBeCloseTo(4, 12);
  });

  test('is exact for two values: three possible resamples, a quarter at each end', () => {
    expect(meanInterval([0, 1])).toEqual({ low: 0, high: 1 });
    const { low, high } = geometricMeanInterval([1, 100]);
    expect(low).toBeCloseTo(1, 12);
    expect(high).toBeCloseTo(100, 9);
  });

  test('is about as wide as the normal interval where that applies', () => {
    // 0..99: mean 49.5, standard error of the mean sqrt((100^2 - 1) / 12) / 10 = 2.887.
    const { low, high } = meanInterval(Array.from({ length: 100 }, (_, i) => i));
    expect(Math.abs(low - (49.5 - 1.96 * 2.887))).toBeLessThan(0.5);
    expect(Math.abs(high - (49.5 + 1.96 * 2.887))).toBeLessThan(0.5);
  });

  test('lies within the values, usually contains their mean, and is deterministic', async () => {
    await fc.assert(
      fc.property(events, (values) => {
        const { low, high } = meanInterval(values);
        expect(low).toBeGreaterThanOrEqual(Math.min(...values));
        expect(high).toBeLessThanOrEqual(Math.max(...values));
        expect(low).toBeLessThanOrEqual(high);
        expect(meanInterval(values)).toEqual({ low, high });
      }),
      { numRuns: 20 },
    );
  });
});
