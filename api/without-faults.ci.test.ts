/** `fuzz` and `runs` report a class that fails without faults. */
import { readdirSync } from 'node:fs';
import { beforeAll, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ASYNC_CLASS, hostEdited } from '../host/class/testing.ts';
import { runSchedule } from '../sim/run.ts';
import { checkProperty } from '../test/check-property.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { fuzz } from './fuzz.ts';
import { expectSafe, runs } from './property/index.ts';
import { run } from './run.ts';
import { seedWithoutHeal } from '../test/without-heal.ts';

const SWALLOWED = 'Swallowed  TypeError: id is not a function (adapter.ts:10)';

let peer;
beforeAll(async () => {
  peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [
    ['rpc: call,', 'rpc: async () => id(),'],
  ]);
});

test('fuzz() runs its seeds, and `run` repeats the one that fails', () => {
  const { failures, summary } = fuzz(peer, { servers: 2, seeds: [7, 8, 9], shrink: false });
  const [{ seed, violation }] = failures;
  expect([7n, 8n, 9n]).toContain(seed);
  expect(run(peer, { servers: 2, seed }).violation).toEqual(violation);
  expect(summary).toMatch(/Swallowed +TypeError: id is not a function/);
});

test('if no seed fails, fuzz() adds a run without faults of the given size', () => {
  const result = fuzz(peer, { servers: 2, seeds: [seedWithoutHeal(peer)], maxFailures: 5 });
  expect(result).toMatchObject({ verdict: 'violation', runs: 2, failures: [{ shrunk: null }] });
  const [{ schedule }] = result.failures;
  expect(schedule).toMatchObject({ faults: [], config: { peers: 2, defaultService: true } });
  expect(runSchedule(peer, schedule).violation.code).toBe('no-leader');
  expect(result.summary).toContain(SWALLOWED);
});

test.each([{ servers: 1 }, { without: ['Liveness After Heal'] }])(
  'with %j that run passes too',
  (options) => {
    expect(fuzz(peer, { ...options, runs: 2 })).toMatchObject({ runs: 2, failures: [] });
  },
);

test('runs() fails at its first run, and stores it', async () => {
  const failures = temporaryFolder();
  const { numRuns, errorInstance } = await checkProperty(
    fc.property(runs(peer, { failures }), expectSafe),
  );
  expect(numRuns).toBe(1);
  expect(errorInstance.message).toMatch(/History of the stall[^]+campaign raft\.ts:\d+/);
  expect(errorInstance.message).toContain(SWALLOWED);
  expect(readdirSync(failures)).toHaveLength(1);
});
