/** Jest: this test of a buggy peer fails on purpose, to show the report. */
import { fileURLToPath } from 'node:url';
import { test } from '@jest/globals';
import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import doubleVote from '../double-vote.ts';

/** Completes the commands that a failure prints. */
const peerModule = fileURLToPath(new URL('../double-vote.ts', import.meta.url));

test('is safe, whatever happens', async () => {
  await fc.assert(fc.property(runs(doubleVote, { peerModule }), expectSafe), { seed: 1 });
});
