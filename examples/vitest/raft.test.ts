/** Vitest: a correct peer. In your own project, import from 'raft-sim/property'. */
import { test } from 'vitest';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from '../../testkit/property/index.ts';
import { raft } from '../../raft/index.ts';

/** Vitest's default timeout of five seconds is too short for a busy machine. */
const NO_HURRY = 120_000;

test(
  'is safe, and recovers, whatever happens',
  () => {
    fc.assert(
      fc.property(schedules(), (schedule) => expectSafe(simulate(raft, schedule))),
      { numRuns: 20 },
    );
  },
  NO_HURRY,
);
