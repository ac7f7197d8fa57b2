import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { portableDigest } from '../engine/failure-log.ts';
import { compareWithBaseline, readBaseline, unexplainedChecks } from './baseline.ts';

/** Compares 1,000 runs with 2,000, in which the identities 0, 1 and so on had these counts. */
function compare(before, { now = [], unseenRuns = 0, check = 'A', runs = 1_000 }) {
  const known = before.map((count, at) => {
    return { name: 'b.json', property: 'A', signature: String(at), runs: count };
  });
  const baseline = { runs: 2_000, checks: before.length > 0 ? ['A'] : [], version: '' };
  const unseenChecks = unseenRuns > 0 ? [check] : [];
  return compareWithBaseline(known, baseline, {
    runs,
    knownRuns: { ...now },
    unseenRuns,
    unseenChecks,
  });
}

test('one run that violates another check is new', () => {
  expect(compare([1, 1, 1], { unseenRuns: 1, check: 'B' }).newChecks).toEqual(['B']);
  expect(compare([], { unseenRuns: 1 }).newChecks).toEqual(['A']);
  expect(compare([1, 1, 1], { unseenRuns: 1 }).newChecks).toEqual([]);
});

test.each([
  [[20], 1_000, 1],
  [[20], 100_000, 1],
  [[20, 1], 1_000, 2],
  [[1, 1, 1, 1, 1, 1], 1_000, 5],
])('a baseline of %j tolerates, in %i runs, %i unseen ones', (before, runs, most) => {
  const isRejected = (unseenRuns) => compare(before, { unseenRuns, runs }).hasTooManyUnseen;
  expect([0, most, most + 1].map(isRejected)).toEqual([false, false, true]);
});

test.each([
  [20, 21],
  [200, 131],
])('%i known failures in twice the runs may become %i, as the limit says', (before, most) => {
  expect(compare([before], {}).limit).toMatchObject({ before, now: most });
  expect(compare([before], { now: [most] }).risen).toEqual([]);
  expect(compare([before], { now: [most + 1] }).risen).toEqual([
    { property: 'A', before, now: most + 1 },
  ]);
});

test('the limit is that of the commonest failure, and rises with the number of kinds', () => {
  const before = [...Array(12).fill(3), 20];
  expect(compare(before, {}).limit).toMatchObject({ before: 20, now: 26 });
  const risen = (now) => compare(before, { now: { 12: now } }).risen.length;
  expect([26, 27].map(risen)).toEqual([0, 1]);
});

test('one unseen failure is too many if a baseline without rare ones has three times the runs', () => {
  const sample = { runs: 100, knownRuns: {}, unseenRuns: 1, unseenChecks: ['A'] };
  const isRejected = (runs: number) =>
    compareWithBaseline([], { runs, checks: ['A'], version: '' }, sample).hasTooManyUnseen;
  expect([299, 300].map(isRejected)).toEqual([false, true]);
});

test('there is no limit without a known failure, and none below the number of runs if all may fail', () => {
  expect(compare([], {}).limit).toBeNull();
  expect(compare([2_000], { runs: 10 }).limit).toMatchObject({ now: 10 });
});

test('an exception keeps its identity when its line moves, but not in another file', () => {
  const [one, moved, other] = [
    'a.go:7 from b.ts:1:2',
    'a.go:90 from b.ts:3:4',
    'c.go:7 from b.ts:1:2',
  ];
  expect(portableDigest(moved)).toBe(portableDigest(one));
  expect(portableDigest(other)).not.toBe(portableDigest(one));
});

describe('a report', () => {
  const servers = { min: 1, max: 7 };
  const identities = [{ identity: 'a'.repeat(16), checks: ['A', 'B'], runs: 3 }];
  const report = {
    format: 'raft-sim/report',
    engine: { version: '1' },
    peer: { name: 'p' },
    scenario: 's',
    counts: { runs: 9 },
    baseline: { servers, identities },
  };
  const path = join(temporaryFolder(), 'b.json');
  const read = (text) => {
    writeFileSync(path, text);
    return readBaseline(path, { peer: 'p', scenario: 's', servers });
  };

  test('is read, and any other format is left to the reader of schedules', () => {
    expect(read(JSON.stringify(report)).baseline).toEqual({
      runs: 9,
      checks: ['A', 'B'],
      version: '1',
    });
    expect(read('{"format":"raft-sim/schedule"}')).toBeNull();
    expect(read('{}')).toBeNull();
    expect(() => read(JSON.stringify(report).slice(0, -9))).toThrow('a whole report');
  });

  test('names its failures after the file and their first check, even if every run failed', () => {
    expect(read(JSON.stringify({ ...report, counts: { runs: 3 } })).known).toEqual([
      { name: 'b.json', property: 'A', signature: 'a'.repeat(16), runs: 3 },
    ]);
  });

  test.each([
    [{ baseline: undefined }, 'without counts'],
    [{ counts: { runs: 0 }, baseline: { servers, identities: [] } }, 'without counts'],
    [{ counts: { runs: 2 } }, 'more failures than runs'],
    [{ counts: {} }, 'counts.runs'],
    [{ scenario: 'other' }, 'scenario other'],
    [{ peer: { name: 'other' } }, 'peer other'],
    [{ baseline: { servers: { min: 3, max: 3 }, identities } }, '--servers 3..3'],
  ])('with %j is rejected', (fields, words) => {
    expect(() => read(JSON.stringify({ ...report, ...fields }))).toThrow(words);
  });
});

test("only a library's unseen failure of safety is unexplained, even if the baseline has its check", () => {
  const checks = ['Election Safety', 'Liveness After Heal', 'Peer Contract', 'Election Safety'];
  const library = { adapterTraits: { recogniser: () => null } };
  expect(unexplainedChecks(library, checks)).toEqual(['Election Safety', 'Peer Contract']);
  expect(unexplainedChecks({}, checks)).toEqual([]);
});
