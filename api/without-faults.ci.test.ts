/** `fuzz` and `runs` report a class that fails without faults, and neither search nor shrink. */
import { readdirSync } from 'node:fs';
import { beforeAll, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ASYNC_CLASS, hostEdited } from '../host/class/testing.ts';
import { runSchedule } from '../sim/run.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { fuzz } from './fuzz.ts';
import { expectSafe, runs } from './property/index.ts';

const SWALLOWED = 'Swallowed  TypeError: id is not a function (adapter.ts:10)';

let peer;
beforeAll(async () => {
  peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [
    ['rpc: call,', 'rpc: async () => id(),'],
  ]);
}, 60_000);

test('fuzz() ends after one run of the given size', () => {
  const result = fuzz(peer, { servers: 2, maxFailures: 5 });
  expect(result).toMatchObject({ verdict: 'violation', runs: 1, failures: [{ shrunk: null }] });
  const [{ schedule }] = result.failures;
  expect(schedule).toMatchObject({ faults: [], config: { peers: 2 } });
  expect(runSchedule(peer, schedule).violation.code).toBe('no-leader');
  expect(result.summary).toContain(SWALLOWED);
});

test.each([{ servers: 1 }, { without: ['Liveness After Heal'] }])(
  'with %j that run passes, and the seeds follow',
  (options) => {
    expect(fuzz(peer, { ...options, runs: 2 })).toMatchObject({ runs: 2, failures: [] });
  },
);

test('runs() fails at its first run, and stores it', () => {
  const failures = temporaryFolder();
  const { numRuns, errorInstance } = fc.check(fc.property(runs(peer, { failures }), expectSafe));
  expect(numRuns).toBe(1);
  expect(errorInstance.message).toContain(SWALLOWED);
  expect(readdirSync(failures)).toHaveLength(1);
});
