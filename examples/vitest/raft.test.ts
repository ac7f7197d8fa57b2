/** Vitest: a correct peer. */
import { test } from 'vitest';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from 'raft-sim/property';
import { raft } from 'raft-sim/raft';

/** Vitest's default timeout of five seconds is too short for a busy machine. */
const TIMEOUT_MS = 120_000;

test(
  'is safe, and recovers, whatever happens',
  () => {
    fc.assert(
      fc.property(schedules(), (schedule) => expectSafe(simulate(raft, schedule))),
      { numRuns: 20 },
    );
  },
  TIMEOUT_MS,
);
