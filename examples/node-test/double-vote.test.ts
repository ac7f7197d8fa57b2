/** node:test: this test of a buggy peer fails on purpose, to show the report. */
import { fileURLToPath } from 'node:url';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import doubleVote from '../double-vote.ts';

/** Completes the commands that a failure prints. */
const peerModule = fileURLToPath(new URL('../double-vote.ts', import.meta.url));

void test('is safe, whatever happens', async () => {
  await fc.assert(
    fc.property(runs(doubleVote, { peerModule }), expectSafe),
    // Otherwise the counterexample is only in the error's cause, which some reporters omit.
    { seed: 1, plugins: [fc.defaultReporter({ includeErrorInReport: true })] },
  );
});
