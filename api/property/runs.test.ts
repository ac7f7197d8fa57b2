import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Peer } from '../../contract/peer.ts';
import { ASYNC_CLASS, EARLY, hostEdited } from '../../host/class/testing.ts';
import { createRaftPeer, modernRaft, raft } from '../../raft/index.ts';
import { checkProperty, reportOf } from '../../test/check-property.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { isCi } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { fuzz } from '../fuzz.ts';
import { run } from '../run.ts';
import { withInvariant } from '../with-invariant.ts';
import { expectSafe } from './expect-safe.ts';
import type { SafetyViolation, SimulatedRun } from './failure.ts';
import { schedulesFrom } from './recorded.ts';
import { runOfSeed, runs, type RunsOptions } from './runs.ts';
import { simulate } from './simulate.ts';
import { hideWarnings } from '../../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_UNTESTED', 'RAFT_SIM_WRONG_ANSWER');

const correct = raft as Peer;
const votesTwice = createRaftPeer({ mayVoteFor: () => true }) as Peer;
const neverVotes = createRaftPeer({ mayVoteFor: () => false }) as Peer;

function check(
  peer: Peer,
  predicate: (run: SimulatedRun) => boolean | void,
  options: RunsOptions = {},
  parameters: fc.Parameters<[SimulatedRun]> = {},
) {
  const property = fc.property(runs(peer, { failures: null, ...options }), predicate);
  return checkProperty(property, { seed: 1, numRuns: 40, ...parameters });
}

const errorIn = ({ errorInstance }: { errorInstance: unknown }) => errorInstance as SafetyViolation;

describe('runs', () => {
  test('are those of fuzz and run for their seeds', async () => {
    const sample = await fc.sample(runs(correct), { seed: 1, numRuns: 5 });
    const seeds = sample.map((each) => fc.stringify(each));
    expect(new Set(seeds).size).toBe(5);
    for (const seed of seeds) expect(seed).toMatch(/^adaptive-5:\d+$/);
    expect(seeds.map((seed) => run(correct, { seed }).hash)).toEqual(sample.map((it) => it.hash));
    const { schedule: _, ...first } = run(correct, { seed: seeds[0]! });
    expect({ ...sample[0] }).toEqual(first);
    expect(fuzz(correct, { seeds }).events).toBe(sample.reduce((sum, it) => sum + it.events, 0));
  });

  test('follow the options', async () => {
    const options = { servers: 2, scenario: 'portfolio', without: ['Vote Once'] };
    const arbitrary = runs(modernRaft, { ...options, options: { preVote: true } });
    expect((await fc.sample(arbitrary, { numRuns: 1 }))[0]!.schedule).toMatchObject({
      scenario: 'portfolio',
      config: { peers: 2, without: ['Vote Once'], options: { preVote: true } },
    });
  });

  test('have the default scenario of run and fuzz, which the lower numbers name too', async () => {
    const scenarios = [];
    for (const scenario of [undefined, 'adaptive-1'])
      scenarios.push(
        (await fc.sample(runs(correct, { scenario, servers: 1 }), { numRuns: 1 }))[0]!.schedule
          .scenario,
        run(correct, { scenario, servers: 1, seed: 1 }).schedule.scenario,
        run(correct, { scenario, servers: 1, seed: 'adaptive-5:1' }).schedule.scenario,
        fuzz(votesTwice, { scenario, shrink: false }).failures[0]!.schedule.scenario,
      );
    expect(new Set(scenarios)).toEqual(new Set(['adaptive-5']));
  });

  test.each(['adaptive-3:42', 'adaptive-1@uniform:42', 'lab-2:42'])(
    'refuse the seed %s',
    (seed) => {
      const uses = [
        () => run(correct, { seed }),
        () => fuzz(correct, { seeds: [seed] }),
        () => fuzz(correct, { seeds: { first: seed, last: 50 } }),
        () => runOfSeed(correct, seed),
      ];
      for (const use of uses)
        expect(errorOf(use)).toMatchObject({
          code: 'E_USAGE',
          path: 'seed',
          message: expect.stringContaining(`${seed} is a seed of an earlier release`),
        });
    },
  );

  test.each(['invariants', 'invariant', 'numRuns'])('reject the option %s', (name) => {
    expect(errorOf(() => runs(correct, { [name]: [] }))).toMatchObject({
      code: 'E_USAGE',
      path: name,
    });
  });
});

describe('a property of a faulty peer fails', () => {
  test.each<[string, (run: SimulatedRun) => boolean | void]>([
    ['with expectSafe', expectSafe],
    ['with an assertion of its own', (each) => each.views.length > 0],
    ['with an assertion on the history', (each) => each.history.length >= 0],
    ['with an assertion on a count', (each) => each.committed >= 0],
    ['with a precondition', (each) => fc.pre(each.recovery === 'recovered')],
  ])('%s', async (_, predicate) => {
    expect(errorIn(await check(votesTwice, predicate)).property).toBe('Vote Once');
  });

  test('with the report in its counterexample, if it only returns false', async () => {
    const failures = temporaryFolder();
    const result = await check(votesTwice, ({ violation }) => violation === null, { failures });
    expect(await reportOf(result)).toMatch(/Vote Once[^]+ replay adaptive-5:\d+/);
    expect(schedulesFrom(failures)[0]!.decisions).toHaveLength(3);
    expect(fc.stringify(result.counterexample)).toMatch(/^\[\S+property-\w+\.json\nVote Once/);
  });

  test.each([false, true])(
    'with one report in its message, if includeErrorInReport is %p',
    async (includeErrorInReport) => {
      const result = await check(votesTwice, expectSafe);
      const report = await reportOf(result, { includeErrorInReport });
      expect(report.match(/ replay adaptive-5:\d+/g)).toHaveLength(1);
    },
  );

  test('if the peer mutates its state, also in a second property', async () => {
    const mutating: Peer = {
      ...correct,
      step(config, state, input) {
        if (input.type === 'message') (state as { commitIndex: number }).commitIndex += 0;
        return correct.step(config, state, input);
      },
    };
    for (const seed of [1, 2]) {
      const result = await check(mutating, expectSafe, {}, { seed, numRuns: 3 });
      expect(errorIn(result).property).toBe('Peer Contract');
    }
  });

  ciTest(
    'without an option, if the peer labels a late snapshot with its last applied index',
    async () => {
      const lateLabel: Peer = {
        ...correct,
        step(config, state, input) {
          if (input.type !== 'snapshot') return correct.step(config, state, input);
          const index = Math.max(input.index, correct.view(state).lastApplied);
          return correct.step(config, state, { ...input, index });
        },
      };
      expect(errorIn(await check(lateLabel, expectSafe, {}, { numRuns: 100 })).property).toBe(
        'Snapshot Truth',
      );
    },
  );

  test('if the peer keeps state outside', async () => {
    let calls = 0;
    const impure: Peer = {
      ...correct,
      step: (config, state, input) =>
        input.type === 'message' && ++calls % 97 === 0
          ? { state, effects: [] }
          : correct.step(config, state, input),
    };
    await expect(check(impure, expectSafe)).rejects.toMatchObject({ code: 'E_NONDETERMINISM' });
  });

  ciTest('if no leader is ever elected, although recovery is not checked', async () => {
    const options = { without: ['Liveness After Heal'] };
    await expect(check(neverVotes, expectSafe, options)).rejects.toThrow(
      expect.objectContaining({ name: 'NothingProven' }),
    );
    expect((await check(correct, expectSafe, options, { numRuns: 20 })).failed).toBe(false);
  });
});

describe('a violation', () => {
  test('is saved whole at once, and shrunk when it is read', async () => {
    const failures = temporaryFolder();
    const result = await check(votesTwice, expectSafe, { failures, peerModule: 'mine.ts' });
    const [whole] = schedulesFrom(failures);
    expect(whole!.decisions!.length).toBeGreaterThan(3);
    expect(simulate(votesTwice, whole!).violation?.property).toBe('Vote Once');
    const [, seed] = /Original .* replay (\S+) --peer mine\.ts$/m.exec(errorIn(result).message)!;
    expect(schedulesFrom(failures).map(({ decisions }) => decisions!.length)).toEqual([3]);
    expect(run(votesTwice, { seed: seed! }).hash).toBe(result.counterexample![0].hash);
    expect(result.numShrinks).toBe(0);
    expect(fc.stringify(result.counterexample)).toMatch(/^\[\S+property-\w+\.json, which/);
    expect(errorIn(result).stack).toMatch(/^SafetyViolation: Vote Once[^]+\n +at /);
  });

  test('of a peer with `minVoters` names a seed that implies its size', async () => {
    const peer = { ...votesTwice, minVoters: 4 };
    const result = await check(peer, expectSafe, { peerModule: 'mine.ts' });
    const [, seed] = /Original .* replay (.+) --peer mine\.ts$/m.exec(errorIn(result).message)!;
    expect(run(peer, { seed }).hash).toBe(result.counterexample![0].hash);
  });

  ciTest('of liveness is shrunk too', async () => {
    const failures = temporaryFolder();
    const error = errorIn(await check(neverVotes, expectSafe, { failures }));
    expect(error.stack).toMatch(/^LivenessViolation: /);
    expect(schedulesFrom(failures)[0]!.decisions).toEqual([]);
  });

  test('with generated options has no seed, and the options shrink', async () => {
    const peer: Peer = {
      ...correct,
      options: { limit: { default: 0 } },
      step: (config, state, input) =>
        (Number(config.options!['limit']) >= 7 ? votesTwice : correct).step(config, state, input),
    };
    const failures = temporaryFolder();
    const arbitrary = fc.nat(100).chain((limit) => runs(peer, { options: { limit }, failures }));
    const result = await checkProperty(fc.property(arbitrary, expectSafe), { seed: 1 });
    const report = `${await reportOf(result)}${errorIn(result).message}`;
    expect(report).not.toMatch(/adaptive-5/);
    // fast-check may draw another run when it begins to shrink the first arbitrary, which is saved too.
    const saved = schedulesFrom(failures).map(({ config }) => config.options);
    expect(saved).toContainEqual({ limit: 7 });
    expect(saved.length).toBeLessThanOrEqual(2);
  });

  test('has another file than that of another peer in the same steps', async () => {
    const failures = temporaryFolder();
    for (const name of ['one', 'another']) {
      const step = () => {
        throw new Error(name);
      };
      await check({ ...correct, name, step }, expectSafe, { failures });
    }
    expect(readdirSync(failures)).toHaveLength(2);
  });

  test('that does not repeat is still reported, without a seed', async () => {
    let isFirst = true;
    const once: Peer = {
      ...correct,
      step(config, state, input) {
        if (!isFirst) return correct.step(config, state, input);
        isFirst = false;
        throw new Error('only once');
      },
    };
    const { message, property } = errorIn(await check(once, expectSafe));
    expect([property, / replay /.test(message)]).toEqual(['Peer Contract', false]);
  });

  test('is not hidden by an invariant that throws, whose error has the command', async () => {
    const peer = withInvariant(correct, { name: 'No Answer', holds: () => undefined as never });
    await expect(check(peer, expectSafe)).rejects.toMatchObject({
      code: 'E_INVARIANT',
      message: expect.stringMatching(/ replay adaptive-5:\d+/),
    });
  });

  ciTest('is found in a hosted class', async () => {
    const options = { acknowledges: 'committed' } as const;
    const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [EARLY], options);
    const result = await check(peer, expectSafe);
    expect(errorIn(result).property).toBe('Acknowledged Means Committed');
    const [, seed] = /^\[([^\s,]+)/.exec(fc.stringify(result.counterexample))!;
    expect(run(peer, { seed: seed! }).hash).toBe(result.counterexample![0].hash);
  });
});

describe("a test's own assertion", () => {
  const lowTerms = ({ views }: SimulatedRun) => views.every(({ term }) => term < 3);

  test('gets a small counterexample, which its path replays and its file holds', async () => {
    const failures = temporaryFolder();
    const result = await check(correct, lowTerms, { failures }, { verbose: isCi() });
    const [{ schedule, hash }] = result.counterexample!;
    expect(schedule.decisions!.length).toBeLessThanOrEqual(6);
    expect(schedule.config.peers).toBeLessThanOrEqual(2);
    const path = result.counterexamplePath!;
    const again = await check(correct, lowTerms, {}, { path, endOnFailure: true });
    expect(again.counterexample![0].hash).toBe(hash);
    expect(readdirSync(failures)).toEqual([]);
    await reportOf(result);
    expect(schedulesFrom(failures).map((each) => simulate(correct, each).hash)).toEqual([hash]);
  });

  ciTest.each([
    ['skipEqualValues', fc.skipEqualValues],
    ['ignoreEqualValues', fc.ignoreEqualValues],
  ])('names the file of its counterexample with %s', async (_, plugin) => {
    const failures = temporaryFolder();
    const result = await check(correct, lowTerms, { failures }, { plugins: [plugin()] });
    expect(readdirSync(failures)).toEqual([]);
    expect(await reportOf(result)).toContain(readdirSync(failures)[0]);
    const hashes = schedulesFrom(failures).map((each) => simulate(correct, each).hash);
    expect(hashes).toEqual([result.counterexample![0].hash]);
  });

  test('keeps the number of servers that the test has fixed', async () => {
    const { counterexample } = await check(correct, lowTerms, { servers: 3 });
    expect(counterexample![0].views).toHaveLength(3);
    expect(counterexample![0].schedule.decisions!.length).toBeLessThanOrEqual(8);
  });

  ciTest('keeps the heal phase if it needs one', async () => {
    const result = await check(correct, (each) => each.recovery !== 'recovered');
    expect(result.counterexample![0]).toMatchObject({ recovery: 'recovered' });
    expect(result.counterexample![0].schedule.decisions).toEqual([]);
    expect(await reportOf(result)).toContain('an ordinary start');
  });

  ciTest('shrinks together with another arbitrary', async () => {
    const property = fc.property(runs(correct, { failures: null }), fc.nat(5), (each, limit) =>
      each.views.every(({ term }) => term <= limit),
    );
    const [shrunk, limit] = (await checkProperty(property, { seed: 1 })).counterexample!;
    expect([limit, shrunk.views.length]).toEqual([0, 1]);
  });
});

test('expectSafe checks every run of a property', async () => {
  const [good, bad] = [correct, votesTwice].map((peer) => runs(peer, { failures: null }));
  const result = await checkProperty(fc.property(good, bad, expectSafe), {
    seed: 1,
    endOnFailure: true,
  });
  expect(errorIn(result).property).toBe('Vote Once');
});

ciTest('a peer without progress fails even if each run has a new one', async () => {
  const options = { servers: 3, without: ['Liveness After Heal'], failures: null };
  const idle = { ...correct, step: (_config, state) => ({ state, effects: [] }) };
  const property = (peer) =>
    fc.property(
      fc.nat().chain(() => runs({ ...peer }, options)),
      expectSafe,
    );
  // An error of an arbitrary is thrown before `fc.assert` returns its promise.
  await expect(async () => fc.assert(property(idle), { seed: 1, numRuns: 20 })).rejects.toThrow(
    expect.objectContaining({ name: 'NothingProven' }),
  );
  expect((await checkProperty(property(correct), { seed: 1 })).failed).toBe(false);
});
