/** Jest: this test of a buggy peer fails on purpose, to show the report. */
import { fileURLToPath } from 'node:url';
import { test } from '@jest/globals';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from 'raft-sim/property';
import doubleVote from '../double-vote.ts';

/** Completes the command that a failure prints to open the run in the debugger. */
const peerModule = fileURLToPath(new URL('../double-vote.ts', import.meta.url));

test('is safe, whatever happens', () => {
  fc.assert(
    fc.property(schedules({ heal: false }), (schedule) =>
      expectSafe(simulate(doubleVote, schedule, { peerModule })),
    ),
    { seed: 1 },
  );
});
