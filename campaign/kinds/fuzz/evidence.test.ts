import { expect, test } from '@jest/globals';
import type { CheckResult } from '../../../sim/check/invariants/catalogue.ts';
import { livenessAfterHeal } from '../../../sim/check/liveness/liveness.ts';
import { fuzzEvidence } from './evidence.ts';
import { addProgressCounts, NO_PROGRESS_COUNTS, type ProgressCounts } from './progress.ts';
import { NO_RUNS } from './totals.ts';

type Counts = Partial<ProgressCounts>;

function checks(liveness: CheckResult['status']): CheckResult[] {
  return [
    { name: 'Vote Once', status: 'evaluated' },
    { name: livenessAfterHeal.name, status: liveness },
  ] as CheckResult[];
}

/** The evidence of runs with these counts, of which `sole` are those of clusters with one voter. */
function evidenceOf(
  counts: Counts,
  sole: Counts = {},
  liveness: CheckResult['status'] = 'evaluated',
  peer = {},
) {
  const { runs, elections, proposals, committed, recoveries } = {
    ...NO_PROGRESS_COUNTS,
    ...counts,
  };
  const tally = {
    ...NO_RUNS.tally,
    situations: { ...NO_RUNS.tally.situations, 'leader-elected': elections },
    cells: proposals === 0 ? {} : { 'leader propose': proposals },
  };
  const soleVoter = { ...NO_PROGRESS_COUNTS, ...sole };
  // One more run has reached its heal phase, but could not be expected to recover.
  const healed = { judged: recoveries + 1, legitimatelyStuck: 1 };
  return fuzzEvidence(
    { ...NO_RUNS, ...healed, runs, committed, tally, soleVoter },
    checks(liveness),
    0,
    peer,
  );
}

const LEADERLESS = { elected: false, committed: false };
const STALLED = { elected: true, committed: false };

test.each<[string, Counts, object | undefined]>([
  ['seven runs may lack a leader by chance', { runs: 7 }, undefined],
  ['eight runs must elect a leader', { runs: 8 }, LEADERLESS],
  ['a run that had to recover must elect a leader', { runs: 1, recoveries: 1 }, LEADERLESS],
  ['a run that had to recover must commit', { runs: 1, elections: 1, recoveries: 1 }, STALLED],
  ['49 runs may lack a commit by chance', { runs: 49, elections: 1, proposals: 1 }, undefined],
  ['50 runs with a command must commit', { runs: 50, elections: 1, proposals: 1 }, STALLED],
  ['runs without a command need not commit', { runs: 50, elections: 1 }, undefined],
  [
    'one commit is progress',
    { runs: 50, elections: 1, proposals: 1, committed: 1 },
    { elected: true, committed: true },
  ],
])('%s', (_, counts, progress) => {
  expect(evidenceOf(counts)).toMatchObject({ progress, isLeaderless: !counts.elections });
});

test('without the liveness check, a peer must elect a leader but need not commit', () => {
  const due = { runs: 50, recoveries: 1 };
  expect(evidenceOf({ ...due, elections: 1 }, {}, 'disabled').progress).toBeUndefined();
  expect(evidenceOf(due, {}, 'disabled').progress).toEqual(LEADERLESS);
});

test('the progress of sole voters counts only if there are no other runs', () => {
  const sole = { runs: 2, elections: 2, proposals: 2, committed: 2, recoveries: 2 };
  expect(evidenceOf({ ...sole, runs: 10 }, sole)).toMatchObject({
    progress: LEADERLESS,
    omitsSoleVoters: true,
  });
  expect(evidenceOf({ ...sole, runs: 9 }, sole).progress).toBeUndefined();
  expect(evidenceOf(sole, sole)).toMatchObject({
    progress: { elected: true, committed: true },
    omitsSoleVoters: false,
  });
});

test('known failures do not count as failed runs', () => {
  const totals = { ...NO_RUNS, runs: 9, violations: 5, limits: 1 };
  expect(fuzzEvidence(totals, [], 2)).toMatchObject({ runs: 9, failed: 3, known: 2, limited: 1 });
});

test('progress counts are added and subtracted field by field', () => {
  const a = { runs: 10, elections: 20, proposals: 30, committed: 40, recoveries: 50 };
  const b = { runs: 1, elections: 2, proposals: 3, committed: 4, recoveries: 5 };
  expect(Object.values(addProgressCounts(a, b))).toEqual([11, 22, 33, 44, 55]);
  expect(Object.values(addProgressCounts(a, b, -1))).toEqual([9, 18, 27, 36, 45]);
});

test.each([
  [0, ['part A', 'part B', 'part C']],
  [1, ['part C']],
])('a lab solution with %i elections and no persistence lacks %p', (elections, parts) => {
  const peer = { adapterTraits: { unwritten: { persistence: 'Restart Truth' } } };
  const { unwritten } = evidenceOf({ runs: 1, recoveries: 1, elections }, {}, 'evaluated', peer);
  expect(unwritten.join().match(/part \w/g)).toEqual(parts);
});
