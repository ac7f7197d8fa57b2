/** Vitest: a peer that votes for anyone who asks. This test fails on purpose, to show what a failure looks like. */
import { test } from 'vitest';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from '../../testkit/property/index.ts';
import { doubleVote } from '../../scenarios/bugs/votes/double-vote.ts';

/** Vitest's default timeout of five seconds is too short for a busy machine. */
const NO_HURRY = 120_000;

test(
  'is safe, whatever happens',
  () => {
    fc.assert(
      fc.property(schedules({ heal: false }), (schedule) =>
        expectSafe(simulate(doubleVote, schedule)),
      ),
      { seed: 1 },
    );
  },
  NO_HURRY,
);
