/** A property test of the store: simulated clients call its own `get` and `set`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { expectSafe, schedules, simulate } from 'raft-sim/property';
import { store } from './store-peer.ts';

void test('the store loses no acknowledged write, and answers as one copy would', async () => {
  const short = schedules({
    peers: { min: 3, max: 3 },
    clients: { min: 2, max: 4 },
    durationUs: { min: 1e6, max: 2e6 },
  });
  const property = fc.property(short, (schedule) => {
    const run = simulate(store, schedule, { untested: ['membership changes', 'Commit Progress'] });
    expectSafe(run);
    const answered = run.history.filter(({ output }) => output !== undefined);
    assert.ok(answered.length > 0, 'the clients got answers');
  });
  await fc.assert(property, {
    numRuns: 10,
    plugins: [fc.defaultReporter({ includeErrorInReport: true })],
  });
});
