import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { setImmediate as breathe } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { TestRun } from '../../../../lab/native/index.ts';
import { useSetup, useTestBinary } from '../../../../project/config/under-test.ts';
import { parseTestRunFile } from '../../../../project/lab/test-run-file.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { setAbandoned } from '../../../watchdog/watchdog.ts';
import { addStates, ownTestsKind, type OwnTestsRequest, type OwnTestsState } from './definition.ts';
import { runOwnTests, type OwnTestsCampaign, type TestRunner } from './own-tests.ts';

const CODE = 'c0de'.repeat(4);

beforeAll(async () => {
  await useSetup({ config: null, isConfigNamed: false, peer: null, ownTests: 'src/service' });
  useTestBinary('file:///service.test', CODE);
});
afterAll(() => useSetup());

const REQUEST: OwnTestsRequest = {
  tests: ['TestSound', 'TestFlaky'],
  firstSeed: 1n,
  lastSeed: 60n,
  toolchain: 'go1.26.3',
  race: false,
  timeMs: null,
  maxFailures: 100,
};

function runOf(seed: bigint, site?: string): TestRun {
  const common = { hash: String(seed).padStart(16, '0'), virtualUs: 5, switches: 2, policy: '' };
  if (site === undefined) return { ...common, outcome: 'passed' };
  const failure = { kind: 'assertion', site, message: `got ${seed}`, details: [] } as const;
  return { ...common, outcome: 'failed', failure };
}

/** TestFlaky fails at one line with multiples of 20, and at another with 33. Runs end out of order. */
const flaky: TestRunner = async ({ test: name, seed }) => {
  for (let turns = seed % 3n; turns > 0n; turns--) await breathe();
  const site = seed % 20n === 0n ? 'a.go:1' : seed === 33n ? 'a.go:2' : undefined;
  return runOf(seed, name === 'TestFlaky' ? site : undefined);
};

function campaign(
  more: Partial<OwnTestsCampaign> = {},
  nowMs = () => 0,
  onFailure = () => {},
): ReturnType<typeof runOwnTests> {
  const from = ownTestsKind.emptyState;
  const defaults = {
    request: REQUEST,
    run: flaky,
    jobs: 3,
    from,
    onState: () => undefined,
  };
  const host = { nowMs, interrupt: new AbortController().signal, onProgress() {}, onFailure };
  return runOwnTests({ ...defaults, directory: temporaryFolder(), ...more }, host);
}

test('no run starts after the time is up', async () => {
  let nowMs = 0;
  const run: TestRunner = async ({ seed }) => {
    await breathe();
    nowMs += 1_000;
    return runOf(seed);
  };
  const request = { ...REQUEST, timeMs: 100 };
  const { endedBy, state } = await campaign({ request, run, jobs: 1 }, () => nowMs);
  expect([endedBy, nowMs, state.tests]).toMatchObject(['time', 1_000, [{ passed: 1 }]]);
});

test('a test that is not runnable neither passes nor fails', async () => {
  const run: TestRunner = async ({ seed }) => ({
    ...runOf(seed),
    outcome: 'not-runnable',
    reason: 'r',
  });
  const { state } = await campaign({ run });
  expect(state.tests[0]).toMatchObject({ passed: 0, failed: 0, skipped: 60, notRunnable: 60 });
});

test.each([
  ['panic', 1],
  ['deadlock', 1],
  ['assertion', 2],
])(
  'a %s at one site in two tests gets %i reports, and a file for each test',
  async (kind, reports) => {
    const run = async ({ seed }) => ({
      ...runOf(seed, 'a.go:1'),
      failure: { kind, site: 'a.go:1', message: '', details: [] },
    });
    const reported = [];
    const { failures } = await campaign({ run }, undefined, (each) => reported.push(each));
    expect(reported).toHaveLength(reports);
    expect(failures.map(({ file }) => readFileSync(file, 'utf8'))).toEqual([
      expect.stringContaining('TestSound'),
      expect.stringContaining('TestFlaky'),
    ]);
  },
);

test('failures are grouped by their line, and the first of each group is saved', async () => {
  const directory = temporaryFolder();
  const { state, failures } = await campaign({ directory });
  expect(state.tests).toMatchObject([
    { test: 'TestSound', passed: 60, failed: 0 },
    { test: 'TestFlaky', passed: 56, failed: 4 },
  ]);
  expect(failures).toMatchObject([
    { site: 'a.go:1', message: 'got 20', seeds: [20n, 40n, 60n] },
    { site: 'a.go:2', seeds: [33n] },
  ]);
  expect(readdirSync(directory)).toHaveLength(2);
  expect(parseTestRunFile(readFileSync(failures[0]!.file as string, 'utf8'), '')).toMatchObject({
    test: 'TestFlaky',
    seed: '20',
    toolchain: 'go1.26.3',
    code: CODE,
    race: false,
  });
});

test('shards in any order, and a resumed campaign, give the state of the whole', async () => {
  const states: OwnTestsState[] = [];
  const whole = await campaign({ jobs: 1, onState: (state) => void states.push(state) });
  const resumed = await campaign({ from: states[50]! });
  expect(resumed.state).toEqual(whole.state);
  expect(resumed.furtherFailures).toBe(2);
  let sum = ownTestsKind.emptyState;
  for (const index of [3, 1, 2]) {
    const { state } = await campaign({ request: { ...REQUEST, shard: { index, count: 3 } } });
    sum = addStates(REQUEST, sum, state);
  }
  expect(sum).toEqual(whole.state);
});

test('no more processes run at a time than there are jobs', async () => {
  let [running, most] = [0, 0];
  const run: TestRunner = async (id, signal) => {
    most = Math.max(most, ++running);
    return flaky(id, signal).finally(() => running--);
  };
  await campaign({ run });
  expect(most).toBe(3);
});

test('the limit on failures ends the campaign at that run', async () => {
  const { state, endedBy } = await campaign({ request: { ...REQUEST, maxFailures: 1 } });
  expect(endedBy).toBe('failures');
  expect(state.tests).toMatchObject([{ passed: 20 }, { passed: 19, failed: 1 }]);
});

test('a failure behind a run that an interrupt kills is still named', async () => {
  const run: TestRunner = ({ test: name, seed }, signal) => {
    if (seed === 1n && name === 'TestFlaky') return Promise.resolve(runOf(seed, 'a.go:1'));
    setImmediate(() => setAbandoned('most'));
    return once(signal, 'abort').then(() => runOf(seed));
  };
  const request = { ...REQUEST, lastSeed: 1n };
  const outcome = await campaign({ request, run }).finally(() => setAbandoned('none'));
  expect(outcome).toMatchObject({
    endedBy: 'interrupt',
    state: { tests: [] },
    uncounted: [{ test: 'TestFlaky', seed: 1n }],
  });
});

test('a run that does not repeat is reported, whether it passed or failed', async () => {
  let calls = 0n;
  const passing = await campaign({ run: () => Promise.resolve(runOf(calls++)) });
  expect(passing.divergences).toHaveLength(1);
  const failing = await campaign({ run: () => Promise.resolve(runOf(calls++, 'a.go:1')) });
  expect(failing.error?.code).toBe('E_NONDETERMINISM');
  expect(failing.failures).toHaveLength(1);
});
