/** Jest: a peer that votes for anyone who asks. This test fails on purpose, to show what a failure looks like. */
import { test } from '@jest/globals';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from '../../testkit/property/index.ts';
import { doubleVote } from '../../scenarios/bugs/votes/double-vote.ts';

test('is safe, whatever happens', () => {
  fc.assert(
    fc.property(schedules({ heal: false }), (schedule) =>
      expectSafe(simulate(doubleVote, schedule)),
    ),
    { seed: 1 },
  );
});
