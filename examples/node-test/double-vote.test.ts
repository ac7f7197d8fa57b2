/** node:test: a peer that votes for anyone who asks. This test fails on purpose, to show what a failure looks like. */
import { test } from 'node:test';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from '../../testkit/property/index.ts';
import { doubleVote } from '../../scenarios/bugs/votes/double-vote.ts';

void test('is safe, whatever happens', () => {
  fc.assert(
    fc.property(schedules({ heal: false }), (schedule) =>
      expectSafe(simulate(doubleVote, schedule)),
    ),
    // The story would otherwise be in the error's cause, which not every reporter of node:test prints.
    { seed: 1, includeErrorInReport: true },
  );
});
