import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { checkProperty } from '../../test/check-property.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { expectSafe } from './expect-safe.ts';
import { fileOf, recordSchedule, schedulesFrom } from './recorded.ts';
import { runOfSeed, runs } from './runs.ts';
import { hideWarnings } from '../../test/expected-warnings.ts';
import { run } from '../../index.ts';

hideWarnings('RAFT_SIM_UNTESTED', 'RAFT_SIM_STALE');

const votesTwice = createRaftPeer({ mayVoteFor: () => true });
const withOptions = {
  ...votesTwice,
  options: { limit: { default: 0 }, extra: { default: false } },
};

function check(arbitrary, parameters = {}) {
  return checkProperty(fc.property(arbitrary, expectSafe), { seed: 1, numRuns: 40, ...parameters });
}

/** Fails a property, reads its report as a test runner does, and returns its options. */
async function failed(peer, given = {}) {
  const options = { failures: temporaryFolder(), ...given };
  expect((await check(runs(peer, options))).errorInstance.message).toContain('File ');
  return options;
}

const sharedFolder = temporaryFolder();
let shared;

/** Like `failed(votesTwice)`, but only the first call searches and shrinks. */
async function copyOfFailure() {
  shared ??= await failed(votesTwice, { failures: sharedFolder });
  const failures = temporaryFolder();
  cpSync(shared.failures, failures, { recursive: true });
  return { failures };
}

/** Whether the first run differs from the one that is generated without stored failures. */
async function retries(peer, options) {
  const sample = (each) => fc.sample(runs(peer, each), { seed: 2, numRuns: 2 });
  const [first] = await sample(options);
  const [generated] = await sample({ ...options, failures: null });
  return first.schedule.seed.low !== generated.schedule.seed.low;
}

const filesIn = (folder) =>
  readdirSync(folder).map((name) => [name, statSync(join(folder, name)).mtimeMs]);

test('a property fails at once until its peer is repaired, and writes nothing more', async () => {
  const options = await copyOfFailure();
  const files = filesIn(options.failures);
  const reused = runs(votesTwice, options);
  for (let seed = 2; seed < 5; seed++) {
    const result = await check(seed % 2 === 0 ? reused : runs(votesTwice, options), {
      seed,
      numRuns: 1,
    });
    expect(fc.stringify(result.counterexample)).toMatch(/^\[a stored run\nVote Once/);
    if (seed === 2) expect(result.errorInstance.message).toContain(files[0][0]);
  }
  expect(filesIn(options.failures)).toEqual(files);
  expect(await retries(raft, options)).toBe(false);
  expect(await check(runs(raft, options), { numRuns: 3 })).toMatchObject({
    failed: false,
    numRuns: 3,
  });
});

ciTest('a stored failure names its seed, with the options that repeat it', async () => {
  const options = await failed(votesTwice, { servers: 7 });
  const [{ seed }] = schedulesFrom(options.failures);
  expect((await check(runs(votesTwice, options))).errorInstance.message).toContain(
    `first found in seed adaptive-5:${seed.low} --servers 7`,
  );
});

test.each([
  ['adaptive-3', undefined, true],
  ['adaptive-3', 'adaptive-4', true],
  ['adaptive-3@uniform', 'adaptive-5@uniform', true],
  ['adaptive-3@uniform', undefined, false],
  ['adaptive-3', 'adaptive-5@uniform', false],
])(
  'a file of %s from 0.15.0 is retried in the scenario %s: %s',
  async (named, scenario, isRetried) => {
    const options = { ...(await copyOfFailure()), scenario };
    const path = join(options.failures, readdirSync(options.failures)[0]);
    const file = JSON.parse(readFileSync(path, 'utf8'));
    const engine = { ...file.engine, version: '0.15.0' };
    writeFileSync(path, JSON.stringify({ ...file, engine, scenario: named }));
    const [first] = await fc.sample(runs(votesTwice, options), { seed: 2, numRuns: 1 });
    expect(first.hash === file.expect.hash).toBe(isRetried);
    if (isRetried && scenario === undefined)
      expect(fc.stringify(first)).toContain('first found by raft-sim 0.15.0');
  },
);

test('a stored failure is retried by its seed if its file passes', async () => {
  const options = await copyOfFailure();
  const path = join(options.failures, readdirSync(options.failures)[0]);
  const file = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...file, decisions: [] }));
  const [first] = await fc.sample(runs(votesTwice, options), { seed: 2, numRuns: 1 });
  expect(first.hash).toBe(runOfSeed(votesTwice, file.seed, { failures: null }).hash);
});

const pathIn = (report) => /File +(\S+)/.exec(report)[1];

test.each([0, 1])(
  'concurrent properties keep their files, if number %i reports first',
  async (first) => {
    const options = { failures: temporaryFolder() };
    const errors = [];
    for (const seed of [1, 2])
      errors.push((await check(runs(votesTwice, options), { seed })).errorInstance);
    const saved = [first, 1 - first].map((at) => {
      const { message } = errors[at];
      return { message, path: pathIn(message), text: readFileSync(pathIn(message), 'utf8') };
    });
    expect(saved[0].text).not.toBe(saved[1].text);
    for (const { message, path, text } of saved) {
      expect(readFileSync(path, 'utf8')).toBe(text);
      expect(message).toContain(`${JSON.parse(text).config.peers} servers`);
    }
    expect(readdirSync(options.failures)).toHaveLength(2);
  },
);

test('a file that the user has edited is neither rewritten nor named again', async () => {
  const options = await copyOfFailure();
  const path = join(options.failures, readdirSync(options.failures)[0]);
  const text = readFileSync(path, 'utf8').replace('adaptive-5', 'chaos');
  writeFileSync(path, text);
  const other = pathIn((await check(runs(votesTwice, options))).errorInstance.message);
  expect([readFileSync(path, 'utf8'), schedulesFrom(other)[0].scenario]).toEqual([
    text,
    'adaptive-5',
  ]);
});

test('only a property with the same options retries a failure, also after its peer is renamed or moved', async () => {
  const values = { limit: 7, extra: true };
  const options = await failed(withOptions, { peerModule: 'a.ts', servers: 5, options: values });
  expect(schedulesFrom(options.failures)[0].config).toMatchObject({ options: values });
  expect(schedulesFrom(options.failures)[0].config.peers).toBeLessThan(4);
  const same = [
    {},
    { peerModule: './a.ts' },
    { peerModule: 'b.ts' },
    { peerModule: undefined },
    { without: ['Log Matching'] },
  ];
  const others = [
    { servers: 4 },
    { scenario: 'portfolio' },
    { options: { ...values, limit: 8 } },
    { options: undefined },
  ];
  const retried = [];
  for (const each of [...same, ...others])
    if (await retries(withOptions, { ...options, ...each })) retried.push(each);
  expect(retried).toEqual(same);
  expect(await retries({ ...withOptions, name: 'other' }, options)).toBe(true);
});

ciTest('properties that fail in the same steps keep their own files', async () => {
  const { failures } = await failed(withOptions, { options: { limit: 1 } });
  await failed(withOptions, { failures, options: { limit: 2 } });
  const limits = schedulesFrom(failures).map(({ config }) => config.options.limit);
  expect(new Set(limits)).toEqual(new Set([1, 2]));
});

ciTest('a property that generates its options tries the stored run with other values', async () => {
  const options = await failed(withOptions, { options: { limit: 1_000 } });
  const arbitrary = fc
    .nat(99)
    .chain((limit) => runs(withOptions, { ...options, options: { limit } }));
  const last = (await fc.sample(arbitrary, { seed: 3, numRuns: 5 })).at(-1);
  expect(last.schedule.decisions).toHaveLength(3);
  expect(last.schedule.config.options.limit).toBeLessThan(100);
});

ciTest(
  'a failure whose report was never read is replaced by its shrunk form by the next run',
  async () => {
    const failures = temporaryFolder();
    await check(runs(votesTwice, { failures }));
    expect(schedulesFrom(failures)[0].decisions.length).toBeGreaterThan(20);
    await failed(votesTwice, { failures });
    expect(schedulesFrom(failures).map(({ decisions }) => decisions.length)).toEqual([6]);
  },
);

ciTest('after an edit that keeps the bug, a further file records the new run', async () => {
  const options = await copyOfFailure();
  const edited = {
    ...votesTwice,
    step(config, before, input) {
      const first = votesTwice.step(config, before, input);
      if (input.timer !== 'election') return first;
      // Each election now skips a term.
      const { state, effects } = votesTwice.step(config, first.state, input);
      return {
        state,
        effects: [...first.effects.filter(({ type }) => type !== 'send'), ...effects],
      };
    },
  };
  const hashes = () => schedulesFrom(options.failures).map((each) => fileOf(each).expect.hash);
  const before = hashes();
  const path = pathIn((await check(runs(edited, options))).errorInstance.message);
  const { hash } = runSchedule(edited, schedulesFrom(path)[0]);
  expect(before).not.toContain(hash);
  expect(new Set(hashes())).toEqual(new Set([...before, hash]));
});

ciTest('a file that passes without reaching its violation is named', async () => {
  const untested = ['reads', 'membership changes', 'faults'];
  const options = await failed(votesTwice, { untested });
  const path = join(options.failures, readdirSync(options.failures)[0]);
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  await check(runs(raft, options), { numRuns: 2 });
  expect(warn).not.toHaveBeenCalled();
  // No election timeout gives a server entries, so the run departs from the file at its first decision.
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll('"votedFor":', '"lastIndex":'));
  expect((await check(runs(raft, options), { numRuns: 2 })).failed).toBe(false);
  expect(warn.mock.calls).toEqual([
    [
      expect.stringContaining(
        `${path} may no longer test Vote Once: its run departs from the file`,
      ),
      expect.objectContaining({ code: 'RAFT_SIM_STALE' }),
    ],
  ]);
});

ciTest('a mutation, which only a frozen run shows, is remembered', async () => {
  const mutating = {
    ...raft,
    step(config, state, input) {
      if (input.type === 'message') state.commitIndex += 0;
      return raft.step(config, state, input);
    },
  };
  const options = await failed(mutating);
  expect(await retries(mutating, options)).toBe(true);
  await failed(mutating, options);
  expect(readdirSync(options.failures)).toHaveLength(1);
});

test('an unreadable file is named once, and hides neither the other files nor a path', async () => {
  const options = await copyOfFailure();
  const text = readFileSync(join(options.failures, readdirSync(options.failures)[0]), 'utf8');
  writeFileSync(join(options.failures, 'a-torn.json'), text.slice(0, 200));
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  expect((await check(runs(votesTwice, options), { seed: 2 })).numRuns).toBe(1);
  await expect(check(runs(votesTwice, options), { path: '20:2' })).rejects.toThrow('Vote Once');
  expect(warn.mock.calls).toEqual([
    [
      expect.stringMatching(/skipped: .*a-torn\.json/),
      expect.objectContaining({ code: 'RAFT_SIM_UNREADABLE' }),
    ],
  ]);
});

ciTest(
  "the seed in the report of a test's own assertion gives an example that fails alike",
  async () => {
    const options = { failures: null };
    const property = fc.property(runs(raft, options), ({ views }) =>
      views.every(({ term }) => term < 3),
    );
    const first = await checkProperty(property, { seed: 1 });
    const [, seed] = /Original +(\S+)/.exec(fc.stringify(first.counterexample));
    const again = await checkProperty(property, {
      numRuns: 1,
      examples: [[runOfSeed(raft, seed, options)]],
    });
    expect(again.counterexample[0].hash).toBe(first.counterexample[0].hash);
    expect(errorOf(() => runOfSeed(raft, seed, { scenario: 'chaos' })).code).toBe('E_USAGE');
  },
);

// The scenario `calm` draws only clusters of five.
ciTest.each([
  ['a.shrunk.json', 'adaptive-5', true],
  ['.shrunk/a.json', 'adaptive-5', true],
  ['a.shrunk.json', 'calm', true],
  ['.shrunk/a.json', 'calm', false],
])(
  'an exception on the three servers of %s fails a property in %s: %s',
  async (shrunk, scenario, fails) => {
    const throwing = (sizes) => ({
      ...raft,
      step(config, ...rest) {
        if (sizes.includes(config.peers.length)) throw new Error('bug');
        return raft.step(config, ...rest);
      },
    });
    // The seed draws five servers, so its own run shows no exception.
    let seed = 1;
    while (run(throwing([1, 2, 3, 4, 5, 6, 7]), { scenario, seed }).schedule.config.peers !== 5)
      seed++;
    const failures = temporaryFolder();
    mkdirSync(join(failures, '.shrunk'));
    for (const [name, servers] of [
      ['a.json', 5],
      [shrunk, 3],
    ]) {
      const { schedule } = run(throwing([3, 5]), { scenario, servers, seed });
      recordSchedule(join(failures, name), throwing([3, 5]), schedule);
    }
    expect(await retries(throwing([3]), { failures, scenario })).toBe(fails);
  },
);
