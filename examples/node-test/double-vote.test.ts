/** node:test: this test of a buggy peer fails on purpose, to show the report. */
import { fileURLToPath } from 'node:url';
import { test } from 'node:test';
import fc from 'fast-check';
import { expectSafe, schedules, simulate } from 'raft-sim/property';
import doubleVote from '../double-vote.ts';

/** Completes the command that a failure prints to open the run in the debugger. */
const peerModule = fileURLToPath(new URL('../double-vote.ts', import.meta.url));

void test('is safe, whatever happens', () => {
  fc.assert(
    fc.property(schedules({ heal: false }), (schedule) =>
      expectSafe(simulate(doubleVote, schedule, { peerModule })),
    ),
    // Otherwise the counterexample is only in the error's cause, which some reporters omit.
    { seed: 1, includeErrorInReport: true },
  );
});
