/** Vitest: a correct peer. */
import { test } from 'vitest';
import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { raft } from 'raft-sim/raft';

/** Vitest's default timeout of five seconds is too short for a busy machine. */
const TIMEOUT_MS = 120_000;

test(
  'is safe, and recovers, whatever happens',
  async () => {
    await fc.assert(fc.property(runs(raft), expectSafe), {
      numRuns: 200,
    });
  },
  TIMEOUT_MS,
);
