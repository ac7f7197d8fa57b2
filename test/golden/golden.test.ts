import { expect, test } from '@jest/globals';
import { readGolden } from './golden.ts';
import { GUEST_RUNS } from './guests.ts';
import { GOLDEN_GROUPS, GOLDEN_RUNS, goldenHash } from './runs.ts';

/** The events to spend on each group. In CI, golden.ci.test.ts compares every run. */
const BUDGET = 2_500;

const golden = readGolden();
const eventsOf = (run: string) => Number(golden[run]?.split(' ')[1]);

/** The runs that fit into the budget, or else the shortest. */
function sample(runs: readonly string[]) {
  let left = BUDGET;
  const fitting = runs.filter((run) => {
    if (eventsOf(run) > left) return false;
    left -= eventsOf(run);
    return true;
  });
  if (fitting.length > 0) return fitting;
  return runs.toSorted((a, b) => eventsOf(a) - eventsOf(b)).slice(0, 1);
}

test('the snapshot has a hash for every run, and no other', () => {
  expect(Object.keys(golden).toSorted()).toEqual([...GOLDEN_RUNS, ...GUEST_RUNS].toSorted());
});

test.each(Object.entries(GOLDEN_GROUPS))('%s keeps its hashes, in any order', async (_, runs) => {
  for (const run of sample(runs).toReversed()) {
    expect([run, await goldenHash(run)]).toEqual([run, golden[run]]);
  }
});
