/** node:test: a correct peer. */
import { test } from 'node:test';
import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { raft } from 'raft-sim/raft';

void test('is safe, and recovers, whatever happens', async () => {
  await fc.assert(fc.property(runs(raft), expectSafe), {
    numRuns: 200,
    plugins: [fc.defaultReporter({ includeErrorInReport: true })],
  });
});
