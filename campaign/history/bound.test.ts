import { describe, expect, test } from '@jest/globals';
import { Sequence } from '../../sim/random/choose.ts';
import { sized } from '../../test/tier.ts';
import { ERROR, failureBound } from './bound.ts';
import { ciTest } from '../../test/tiered-test.ts';

describe('known values of the bound', () => {
  test('is slightly above 3/n without a failure', () => {
    expect(failureBound(0, 3_200_000)).toBeLessThan(1e-6);
    for (const runs of [100, 10_000, 1e9]) {
      const fixed = 1 - ERROR ** (1 / runs);
      expect(failureBound(0, runs) / fixed).toBeGreaterThan(1);
      expect(failureBound(0, runs) / fixed).toBeLessThan(1.05);
    }
  });

  test('lies above the observed failure rate, and converges to it', () => {
    const above = [10, 1_000, 100_000].map((runs) => failureBound(runs / 10, runs) - 0.1);
    expect(above).toEqual(above.toSorted((a, b) => b - a));
    expect(above.at(-1)).toBeGreaterThan(0);
    expect(above.at(-1)).toBeLessThan(0.005);
    expect([failureBound(0, 0), failureBound(5, 5)]).toEqual([1, 1]);
  });
});

/**
 * Counts the `histories` in which `bound`, checked after every run, ever falls below the true
 * failure rate.
 */
function wrongOf(
  share: number,
  runs: number,
  histories: number,
  bound: (failures: number, runs: number) => number,
): number {
  const known = new Map<number, number>();
  const boundAt = (failures: number, at: number): number => {
    const key = failures * (runs + 1) + at;
    const value = known.get(key) ?? bound(failures, at);
    known.set(key, value);
    return value;
  };
  let wrong = 0;
  for (let history = 0; history < histories; history++) {
    const random = new Sequence({ high: 7, low: history }, 'runs');
    let failures = 0;
    for (let at = 1; at <= runs; at++) {
      if (random.chance(share * 1_000_000)) failures++;
      if (boundAt(failures, at) >= share) continue;
      wrong++;
      break;
    }
  }
  return wrong / histories;
}

describe('checked after every run, the bound is wrong in at most 5 % of histories', () => {
  const histories = sized(100);
  // Three standard errors above the allowed rate.
  const most = ERROR + 3 * Math.sqrt((ERROR * (1 - ERROR)) / histories);

  ciTest.each([0.3, 0.05, 0.01, 0.002])('%d of all runs fail', (share) => {
    expect(wrongOf(share, 3_000, histories, failureBound)).toBeLessThan(most);
  });

  test('a fixed-sample bound does not have this guarantee', () => {
    // Wilson's bound, one-sided at the 5 % level.
    const once = (failures: number, runs: number): number => {
      const [z, part] = [1.645, failures / runs];
      const middle = part + z ** 2 / (2 * runs);
      const half = z * Math.sqrt((part * (1 - part)) / runs + z ** 2 / (4 * runs ** 2));
      return (middle + half) / (1 + z ** 2 / runs);
    };
    expect(wrongOf(0.05, 3_000, histories, once)).toBeGreaterThan(2 * most);
  });
});
