/** node:test: a correct peer. In your own project, import from 'raft-sim/property'. */
import { test } from 'node:test';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from '../../testkit/property/index.ts';
import { raft } from '../../raft/index.ts';

void test('is safe, and recovers, whatever happens', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => expectSafe(simulate(raft, schedule))),
    { numRuns: 20, includeErrorInReport: true },
  );
});
