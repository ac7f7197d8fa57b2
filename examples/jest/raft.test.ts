/** Jest: a correct peer. In your own project, import from 'raft-sim/property' and 'raft-sim/property/jest'. */
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { safetyMatchers } from '../../testkit/property/jest.ts';
import { expectSafe, schedules, simulate } from '../../testkit/property/index.ts';
import { raft } from '../../raft/index.ts';

expect.extend(safetyMatchers);

test('is safe, and recovers, whatever happens', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => expectSafe(simulate(raft, schedule))),
    { numRuns: 20 },
  );
});

test('the same with the matcher', () => {
  fc.assert(
    fc.property(schedules({ peers: { min: 3, max: 3 }, faults: ['crash'] }), (schedule) => {
      expect(simulate(raft, schedule)).toBeSafe();
    }),
    { numRuns: 20 },
  );
});
