/** Jest: a correct peer. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { safetyMatchers } from 'raft-sim/property/jest';
import { expectSafe, runs, schedules, simulate } from 'raft-sim/property';
import { raft } from 'raft-sim/raft';

expect.extend(safetyMatchers);

test('is safe, and recovers, whatever happens', async () => {
  await fc.assert(fc.property(runs(raft), expectSafe), {
    numRuns: 200,
  });
});

test('three servers survive crashes', async () => {
  await fc.assert(
    fc.property(schedules({ peers: { min: 3, max: 3 }, faults: ['crash'] }), (schedule) => {
      expect(simulate(raft, schedule)).toBeSafe();
    }),
    { numRuns: 20 },
  );
});
