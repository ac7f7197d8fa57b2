/** @isolated */
import { describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { defineConfig } from '../project/config/config.ts';
import { raft } from '../raft/index.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { breach, invariant } from '../sim/index.ts';
import { checkProperty } from '../test/check-property.ts';
import { errorOf } from '../test/error-of.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { fuzz } from './fuzz.ts';
import { emptySchedule, expectSafe, runs, schedulesFrom, simulate } from './property/index.ts';
import { replayRegression } from './regression.ts';
import { run } from './run.ts';
import { withInvariant } from './with-invariant.ts';

/** Any election violates it. */
const nobodyLeads = (name = 'Nobody Leads') =>
  invariant({
    name,
    kind: 'local',
    statement: 'Nobody leads.',
    source: 'the test',
    breaches: { led: breach({ words: () => 'A server leads.' }) },
    onElected: () => ({ code: 'led', facts: {} }),
  });

const mine = () => ({ ...raft, name: 'mine', options: { limit: { default: 1 } } });
const CALM = { scenario: 'calm@uniform', servers: 1 };
const firstOf = async (tested, options = {}) =>
  (await fc.sample(runs(tested, { ...CALM, failures: null, ...options }), { numRuns: 1 }))[0]!;
const violated = ({ violation }) => violation?.property ?? null;

describe.each([
  ['run', (tested, options) => run(tested, { seed: 1, ...CALM, ...options })],
  [
    'fuzz',
    (tested, options) =>
      fuzz(tested, { runs: 1, shrink: false, ...CALM, ...options }).failures[0] ?? {
        violation: null,
      },
  ],
  ['runs', firstOf],
  ['simulate', (tested, options) => simulate(tested, emptySchedule(), options)],
])('%s', (_, use) => {
  test('checks the invariants of a configuration, and no other test does', async () => {
    const peer = mine();
    for (const name of ['A', 'A', 'B'])
      expect(violated(await use({ peer, invariants: [nobodyLeads(name)] }))).toBe(name);
    expect(violated(await use(peer))).toBeNull();
  });

  test('takes `without`, `with` and `options` from it, unless the test has its own', async () => {
    const config = { peer: mine(), invariants: [nobodyLeads()], without: ['Nobody Leads'] };
    expect(violated(await use(config))).toBeNull();
    expect(violated(await use(config, { without: [] }))).toBe('Nobody Leads');
    const { schedule } = await use(
      { ...config, options: { limit: 2 }, with: ['Commit Progress'] },
      { with: ['Nobody Leads'] },
    );
    expect(schedule.config).toMatchObject({ with: ['Nobody Leads'], options: { limit: 2 } });
  });

  test('checks a bare peer against the configuration that was defined with it', async () => {
    const peer = mine();
    defineConfig({
      peer,
      invariants: [nobodyLeads()],
      with: ['Commit Progress'],
      without: ['Vote Once'],
    });
    const { violation, schedule } = await use(peer);
    expect([violation.property, schedule.config.with]).toEqual([
      'Nobody Leads',
      ['Commit Progress'],
    ]);
  });
});

test('a bare peer skips an invariant that its configuration disables, and gets one that is added later', async () => {
  const peer = mine();
  const given = { peer, invariants: [nobodyLeads()], without: ['Nobody Leads'] };
  defineConfig(given);
  expect(violated(await firstOf(peer))).toBeNull();
  given.invariants.push(nobodyLeads('Later'));
  given.invariants = given.invariants.slice(1);
  expect([defineConfig(given) === given, violated(await firstOf(peer))]).toEqual([true, 'Later']);
});

test('two configurations may each make an invariant, and another peer may borrow their `without`', async () => {
  const peer = mine();
  const define = () => defineConfig({ peer, invariants: [nobodyLeads()], options: { limit: 2 } });
  const [{ without }] = [define(), define()];
  expect([await firstOf(peer), await firstOf(raft, { without })].map(violated)).toEqual([
    'Nobody Leads',
    'Nobody Leads',
  ]);
});

test('the scenario is that of the options or the seed, or else that of the configuration', () => {
  const scenarios = [{ ...scenarioNamed('calm@uniform'), name: 'ours' }];
  const config = { peer: mine(), scenarios, scenario: 'ours' };
  const all = [{ seed: 1 }, { seed: 'portfolio:1' }, { seed: 1, scenario: 'calm@uniform' }];
  const names = all.map((options) => run(config, { servers: 1, ...options }).schedule.scenario);
  expect(names).toEqual(['ours', 'portfolio', 'calm@uniform']);
});

test("a scenario that brings a peer of its own gets the configuration's invariants", () => {
  const scenarios = [{ ...scenarioNamed('calm@uniform'), name: 'other', peer: mine() }];
  const config = { peer: raft, scenarios, scenario: 'other', invariants: [nobodyLeads()] };
  expect(violated(run(config, { seed: 1, servers: 1 }))).toBe('Nobody Leads');
});

test('a failure is saved in the folder of the configuration, and retried from there', async () => {
  const config = { peer: mine(), invariants: [nobodyLeads()], failures: temporaryFolder() };
  const check = async () =>
    (await checkProperty(fc.property(runs(config, CALM), expectSafe))).errorInstance.message;
  expect(await check()).not.toContain('--no-config');
  expect(schedulesFrom(config.failures)).toHaveLength(1);
  expect(await check()).toContain('this failure was first found');
});

test.each([
  ['no peer', { invariants: [] }, 'E_SCHEMA'],
  ['lab-style servers', { peer() {} }, 'E_USAGE'],
  [
    'an invariant with the name of another',
    { peer: raft, invariants: [nobodyLeads('Vote Once')] },
    'E_USAGE',
  ],
])('a configuration with %s is rejected', (_, config, code) => {
  expect(errorOf(() => runs(config)).code).toBe(code);
});

describe('a test that gives only `scenario` and `without` of its configuration', () => {
  const testOf = (peer, { without }) => firstOf(peer, { without });

  test('gets the checks of that one, although another shares its peer', async () => {
    const peer = mine();
    const strict = defineConfig({ peer, invariants: [nobodyLeads()] });
    const lenient = defineConfig({ peer, with: ['Commit Progress'] });
    expect(violated(await testOf(peer, strict))).toBe('Nobody Leads');
    expect(await testOf(peer, lenient)).toMatchObject({
      violation: null,
      schedule: { config: { with: ['Commit Progress'] } },
    });
  });

  test('gets them if the configuration has wrapped the peer, or has none', async () => {
    const peer = mine();
    const invariants = [nobodyLeads()];
    const wrapped = withInvariant(peer, { name: 'Never', holds: () => false });
    const configs = [
      { peer: { ...peer, name: 'other' }, invariants },
      { invariants },
      { peer: wrapped },
    ];
    const found = [];
    for (const each of configs) found.push(violated(await testOf(peer, defineConfig(each))));
    expect(found).toEqual(['Nobody Leads', 'Nobody Leads', 'Never']);
  });
});

describe('the warning of a property', () => {
  /** The warnings of `use`, once its promise has settled. */
  async function warningsOf(use) {
    const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
    await use();
    await new Promise((resolve) => setImmediate(resolve));
    const texts = warn.mock.calls.map(([text]) => text);
    warn.mockRestore();
    return texts;
  }
  const bare = (name) => ({ ...raft, name, claims: undefined });
  const assertOn = (arbitrary, numRuns = 2) =>
    fc.assert(fc.property(arbitrary, expectSafe), { numRuns });

  test('comes once, and ends with the names that silence it', async () => {
    const [text, ...others] = await warningsOf(() => assertOn(runs(bare('a'), CALM)));
    expect([text, others]).toEqual([expect.stringContaining('(never triggered)'), []]);
    const untested = text.match(/`untested`: '(.*)'\.$/)[1].split("', '");
    expect(untested).toEqual(
      expect.arrayContaining(['claims', 'reads', 'replies to clients', 'faults']),
    );
    expect(await warningsOf(() => assertOn(runs(bare('b'), { ...CALM, untested })))).toEqual([]);
  });

  test('comes once for a chain, and tells an asynchronous property what no run has reached', async () => {
    const [chained, awaited] = [bare('c'), bare('d')];
    const chain = fc.nat().chain(() => runs(chained, CALM));
    expect(await warningsOf(() => assertOn(chain))).toHaveLength(1);
    const property = fc.property(runs(awaited, CALM), async (each) => expectSafe(each));
    const texts = await warningsOf(() => fc.assert(property, { numRuns: 3 }));
    expect(texts).toEqual([
      expect.stringContaining('claims (needed by'),
      expect.stringContaining('(never triggered)'),
    ]);
  });

  test('does not come if the property fails', async () => {
    const config = { peer: bare('e'), invariants: [nobodyLeads()] };
    expect(await warningsOf(() => firstOf(config))).toEqual([]);
  });
});

test('a regression takes the choice of checks from the configuration', () => {
  const file = 'scenarios/regressions/figure-8.json';
  const config = { peer: mine(), invariants: [nobodyLeads()] };
  expect(violated(replayRegression(file, config))).toBe('Nobody Leads');
  const chosen = { ...config, without: ['Nobody Leads'] };
  expect(violated(replayRegression(file, chosen))).toBeNull();
});
