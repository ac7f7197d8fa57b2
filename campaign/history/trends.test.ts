import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { failureBound } from './bound.ts';
import { readHistory } from './history.ts';
import { writeFakeResult, type FakeResult } from './testing.ts';
import { computeTrends, type Trend } from './trends.ts';

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});

/** One campaign a day, starting on the 1st. */
function trendOfDays(...days: readonly Omit<FakeResult, 'date'>[]): Trend {
  days.forEach((made, i) => {
    writeFakeResult(folder, { date: `2026-03-${String(i + 1).padStart(2, '0')}`, ...made });
  });
  const { trends } = computeTrends(readHistory(folder));
  expect(trends).toHaveLength(1);
  return trends[0]!;
}

/** The hash of every fake failure. */
const HASH = '0123456789abcdef';
const [OLD, NEW, NEWEST] = ['aaaaaaa1', 'bbbbbbb2', 'ccccccc3'];

test('sums the runs and the coverage of each day', () => {
  const made = { date: '2026-03-01', runs: 100, missing: ['tail-lost'] };
  writeFakeResult(folder, { ...made, first: 1 });
  writeFakeResult(folder, { ...made, first: 101, missing: ['split-vote'] });
  writeFakeResult(folder, { ...made, first: 201, date: '2026-03-03' });
  const [trend] = computeTrends(readHistory(folder)).trends;
  const days = trend!.days.map(({ date, runs, reached }) => [date, runs, reached.length]);
  expect(days).toEqual([
    ['2026-03-01', 200, 4],
    ['2026-03-03', 100, 3],
  ]);
  expect(trend!.versions.map(({ missing }) => missing)).toEqual([[]]);
});

describe('the bound', () => {
  test('covers only the newest version', () => {
    const { versions } = trendOfDays(
      { first: 1, runs: 9_000, commit: OLD, failures: { 'Vote Once': 5 } },
      { first: 1, runs: 1_000, commit: NEW },
      { first: 1_001, runs: 500, commit: NEW },
    );
    expect(versions.map(({ runs, bound }) => [runs, bound])).toEqual([
      [9_000, failureBound(1, 9_000)],
      [1_500, failureBound(0, 1_500)],
    ]);
  });

  test('counts each seed once, but every failure', () => {
    const { versions } = trendOfDays(
      { first: 1, runs: 1_000 },
      { first: 1, runs: 1_000 },
      { first: 900, runs: 1_000, failures: { 'Vote Once': 1_500 } },
      { first: 950, runs: 50 },
    );
    expect(versions.map(({ runs, violations }) => [runs, violations])).toEqual([[1_000, 1]]);
  });

  test('covers identical sources across different commits', () => {
    const code = 'f'.repeat(16);
    const { versions } = trendOfDays(
      { first: 1, runs: 10, commit: OLD, code },
      { first: 11, runs: 10, commit: NEW, code },
    );
    expect(versions.map(({ runs, commit }) => [runs, commit])).toEqual([[20, OLD]]);
  });
});

describe('a failure', () => {
  const met = { first: 1, runs: 5_000, commit: OLD, failures: { 'Vote Once': 1_000 } };

  test('stays open while the newest version has it', () => {
    const { failures } = trendOfDays(met, { first: 5_001, runs: 90_000, commit: OLD });
    expect(failures).toEqual([expect.objectContaining({ took: 91_000, gone: null })]);
  });

  test.each([
    ['another release', { version: '0.15.0' }, {}, 0],
    ['another number of its scenario', { scenario: 'adaptive-3' }, { scenario: 'adaptive-5' }, 0],
    ['another release, whose file passes,', { version: '0.15.0' }, { repaired: [HASH] }, 90_000],
  ])('of %s has only comparable runs as evidence of a repair', (_, before, after, runs) => {
    const { failures } = trendOfDays(
      { ...met, ...before },
      { first: 1, runs: 90_000, commit: NEW, ...after },
    );
    expect(failures).toMatchObject([{ gone: { runs, isMended: runs > 0 } }]);
  });

  test('may be absent by chance', () => {
    const { failures } = trendOfDays(met, { first: 1, runs: 1_000, commit: NEW });
    const [{ gone, took }] = failures as [(typeof failures)[number]];
    expect([took, gone?.since.commit, gone?.luck, gone?.isMended]).toEqual([
      1_000,
      NEW,
      0.5,
      false,
    ]);
  });

  test('is fixed as of the first version without it, once its absence is significant', () => {
    const { failures } = trendOfDays(
      met,
      { first: 1, runs: 10_000, commit: NEW },
      { first: 1, runs: 9_000, commit: NEWEST },
    );
    const [{ gone }] = failures as [(typeof failures)[number]];
    expect([gone?.since.commit, gone?.runs, gone?.isMended]).toEqual([NEW, 19_000, true]);
  });

  test.each([
    ['another violation', { failures: { Other: 1 }, violations: 89_000 }, 1_000],
    ['an undecided history', { undecided: 89_000 }, 1_000],
    ['a limit', { limits: 89_000 }, 1_000],
    [
      'a known failure, which may be this one',
      { violations: 5, knownRuns: { ab: 4 }, failures: { Other: 1 } },
      0,
    ],
    ['a failure that the result does not name', { violations: 5 }, 0],
  ])('is not fixed by runs that end in %s', (_name, ends, runs) => {
    const { failures } = trendOfDays(met, { first: 1, runs: 90_000, commit: NEW, ...ends });
    const { gone } = failures.find(({ property }) => property === 'Vote Once');
    expect(gone).toMatchObject({ runs, isMended: false });
  });

  test.each([
    ['a new failure', {}, false],
    ['a failure that it had beside it', { Other: 2 }, true],
  ])('with %s that ends more runs than it did, whether it is fixed is %p', (_, had, isMended) => {
    const { failures } = trendOfDays(
      { ...met, failures: { ...met.failures, ...had } },
      { first: 1, runs: 90_000, commit: NEW, failures: { Other: 2 }, violations: 500 },
    );
    const { gone } = failures.find(({ property }) => property === 'Vote Once');
    expect(gone).toMatchObject({ runs: 89_500, isMended });
  });

  test('is fixed by the runs that pass beside a rarer failure', () => {
    const other = { failures: { Other: 1 }, violations: 50 };
    const { failures } = trendOfDays(met, { first: 1, runs: 90_000, commit: NEW, ...other });
    expect(failures[1].gone).toMatchObject({ runs: 89_950, isMended: true });
  });

  test.each([
    ['Vote Once', false],
    ['Other', true],
  ])('beside a known failure of %s, whether it is fixed is %p', (check, isMended) => {
    const known = {
      violations: 1,
      knownRuns: { ab: 1 },
      failing: [{ checks: [check], seeds: ['7'] }],
    };
    const { failures } = trendOfDays(met, { first: 1, runs: 90_000, commit: NEW, ...known });
    expect(failures[0].gone.isMended).toBe(isMended);
  });

  test('is not fixed by runs that no longer evaluate its check', () => {
    const { failures } = trendOfDays(
      { ...met, evaluations: { 'Vote Once': 9 } },
      { first: 1, runs: 90_000, commit: NEW, evaluations: { Other: 9 } },
    );
    expect(failures[0].gone).toMatchObject({ runs: 0, isMended: false });
  });

  test('is not fixed by versions that repeat the same other seeds', () => {
    const again = { first: 10_001, runs: 10_000 };
    const { failures } = trendOfDays(met, { ...again, commit: NEW }, { ...again, commit: NEWEST });
    expect(failures[0].gone).toMatchObject({ runs: 10_000, isMended: false });
  });

  test('is reopened if the version that had it is tested again', () => {
    const { failures } = trendOfDays(
      met,
      { first: 1, runs: 90_000, commit: NEW },
      { first: 5_001, runs: 10, commit: OLD },
    );
    expect(failures[0]!.gone).toBeNull();
  });

  test('is marked fixed sooner if it was frequent', () => {
    const nights = [0, 1, 2, 3].map((night) => ({
      ...met,
      first: 1 + night * 5_000,
      failures: { 'Vote Once': night * 5_000 + 1_000 },
    }));
    const { failures } = trendOfDays(...nights, { first: 1, runs: 5_000, commit: NEW });
    const [{ took, gone }] = failures as [(typeof failures)[number]];
    expect([took, gone?.isMended]).toEqual([1_000, true]);
  });
});

test('lists scenarios separately, the latest first', () => {
  writeFakeResult(folder, { date: '2026-03-01', first: 1, runs: 1, scenario: 'chaos' });
  writeFakeResult(folder, { date: '2026-03-02', first: 1, runs: 1 });
  const { trends } = computeTrends(readHistory(folder));
  expect(trends.map(({ asked }) => asked.scenario)).toEqual(['portfolio', 'chaos']);
});

test('reports unreadable files, and skips journals of campaigns that are not kept', () => {
  const path = writeFakeResult(folder, { date: '2026-03-01', first: 1, runs: 1 });
  writeFileSync(join(folder, 'a.journal'), '{"format":"raft-sim/campaign","kind":"fuzz"}');
  writeFileSync(
    join(folder, 'b.journal'),
    '{"format":"raft-sim/campaign","kind":"fuzz","written":"tomorrow"}',
  );
  writeFileSync(join(folder, 'c.journal'), '{');
  const { results, unread } = readHistory(folder);
  expect(results.map((result) => result.path)).toEqual([path]);
  expect(unread.map(({ code }) => code)).toEqual(['E_SCHEMA', 'E_TRUNCATED']);
});
