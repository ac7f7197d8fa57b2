/** Vitest: this test of a buggy peer fails on purpose, to show the report. */
import { fileURLToPath } from 'node:url';
import { test } from 'vitest';
import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import doubleVote from '../double-vote.ts';

/** Completes the commands that a failure prints. */
const peerModule = fileURLToPath(new URL('../double-vote.ts', import.meta.url));

/** Vitest's default timeout of five seconds is too short for a busy machine. */
const TIMEOUT_MS = 120_000;

test(
  'is safe, whatever happens',
  async () => {
    await fc.assert(fc.property(runs(doubleVote, { peerModule }), expectSafe), { seed: 1 });
  },
  TIMEOUT_MS,
);
