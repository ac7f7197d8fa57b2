/** node:test: a correct peer. */
import { test } from 'node:test';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from 'raft-sim/property';
import { raft } from 'raft-sim/raft';

void test('is safe, and recovers, whatever happens', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => expectSafe(simulate(raft, schedule))),
    { numRuns: 20, includeErrorInReport: true },
  );
});
