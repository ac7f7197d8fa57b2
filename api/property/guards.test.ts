import { expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { checkProperty } from '../../test/check-property.ts';
import { leading, sized } from '../../test/tier.ts';
import { expectSafe } from './expect-safe.ts';
import { runForTest } from './failure.ts';
import { runs } from './runs.ts';

const peer = {
  ...raft,
  options: { mute: { default: false }, limit: { default: 0 } },
  step: (config, state, input) =>
    config.options.mute ? { state, effects: [] } : raft.step(config, state, input),
};
const SETTINGS = { servers: 3, without: ['Liveness After Heal'], failures: null };

const FORMS = {
  fixed: (mute) => runs(peer, { ...SETTINGS, options: { mute } }),
  options: (mute) =>
    fc.nat().chain((limit) => runs(peer, { ...SETTINGS, options: { mute, limit } })),
  peers: (mute) => fc.nat().chain(() => runs({ ...peer }, { ...SETTINGS, options: { mute } })),
  unbiased: (mute) => fc.noBias(FORMS.options(mute)),
};

async function verdictOf(arbitrary, numRuns, seed = 1) {
  try {
    await fc.assert(fc.property(arbitrary, expectSafe), { seed, numRuns });
    return 'pass';
  } catch (error) {
    return error.name;
  }
}

const ORDERS = [
  ['fixed', 3, 'fixed', 10],
  ['options', 12, 'options', 10],
  ['options', 3, 'options', 20],
  ['fixed', 12, 'options', 10],
  ['options', 12, 'fixed', 10],
  ['peers', 12, 'peers', 10],
  ['unbiased', 12, 'unbiased', 20],
];

test.each(leading(ORDERS, 2))(
  'the progress of a property (%s, %i runs) does not excuse the next (%s, %i runs)',
  async (healthy, before, mute, after) => {
    expect(await verdictOf(FORMS[healthy](false), before)).toBe('pass');
    expect(await verdictOf(FORMS[mute](true), after, 2)).toBe('NothingProven');
  },
);

const last = (values) => values.at(-1);
const COMPOSITIONS = {
  array: (mute) => fc.array(FORMS.fixed(mute), { minLength: 1, maxLength: 2 }).map(last),
  oneof: (mute) => fc.oneof(FORMS.fixed(mute), fc.noBias(FORMS.fixed(mute)), FORMS.fixed(mute)),
  'chain of options in an array': (mute) =>
    fc.array(FORMS.options(mute), { minLength: 1, maxLength: 2 }).map(last),
  'chain of peers': FORMS.peers,
  'tuple with a correct peer': (mute) => fc.tuple(FORMS.fixed(false), FORMS.peers(mute)).map(last),
};

test.each(leading(Object.keys(COMPOSITIONS), 2))(
  'only a peer without a leader proves nothing: %s',
  async (name) => {
    for (let seed = 1; seed <= sized(1, 2); seed++) {
      const verdictIf = (mute) => verdictOf(COMPOSITIONS[name](mute), 10, seed);
      const verdicts = [await verdictIf(false), await verdictIf(true)];
      expect(verdicts).toEqual(['pass', 'NothingProven']);
    }
  },
);

test('an arbitrary that has made progress does not excuse its next property', async () => {
  const step = jest.fn(raft.step);
  const arbitrary = runs({ ...raft, step }, SETTINGS);
  expect(await verdictOf(arbitrary, 2)).toBe('pass');
  step.mockImplementation((_config, state) => ({ state, effects: [] }));
  expect(await verdictOf(arbitrary, 10)).toBe('NothingProven');
});

test.each([
  ['pass', raft.step],
  ['violation', () => null],
])(
  'after ten idle runs, the further runs of the current peer decide: %s',
  async (verdict, step) => {
    expect(await verdictOf(FORMS.fixed(false), 2)).toBe('pass');
    expect(await verdictOf(FORMS.options(true), 9)).toBe('pass');
    // This peer is idle only in the run of one seed, which it knows by its configuration.
    let idle;
    const unlucky = {
      ...raft,
      step(config, state, input) {
        const settings = JSON.stringify({ ...config, id: 0 });
        return (idle ??= settings) === settings
          ? { state, effects: [] }
          : step(config, state, input);
      },
    };
    expect((await fc.sample(runs(unlucky, SETTINGS), { seed: 5, numRuns: 1 }))[0].verdict).toBe(
      verdict,
    );
  },
);

test('a report that throws gives the violation and the error', async () => {
  const faulty = createRaftPeer({ mayVoteFor: () => true });
  const property = fc.property(runs(faulty, { failures: null }), expectSafe);
  const [{ schedule }] = (await checkProperty(property, { seed: 1 })).counterexample;
  const reporting = {
    save: () => () => ({ lines: [], target: null }),
    commands() {
      throw new Error('no shell');
    },
  };
  const run = runForTest(faulty, schedule, {}, reporting);
  expect(() => expectSafe(run)).toThrow(/^Vote Once[^]+could not be made: .*no shell/);
});

test('only the first runs of a property are all repeated with frozen states', async () => {
  let isFrozen = false;
  const watched = {
    ...raft,
    step(config, state, input) {
      isFrozen ||= Object.isFrozen(state);
      return raft.step(config, state, input);
    },
  };
  const frozen = [];
  const property = fc.property(runs(watched, SETTINGS), (run) => {
    expectSafe(run);
    frozen.push(isFrozen);
    isFrozen = false;
  });
  await fc.assert(property, { seed: 1, numRuns: 5 });
  expect(frozen).toEqual([true, true, true, false, false]);
});

test('a mutation is noticed in a chain that follows another', async () => {
  const mutating = {
    ...peer,
    step(config, state, input) {
      if (config.options.limit > 0) state.commitIndex += 0;
      return raft.step(config, state, input);
    },
  };
  const chain = (limit) =>
    fc.nat().chain(() => runs(mutating, { ...SETTINGS, options: { limit } }));
  expect(await verdictOf(chain(0), 10)).toBe('pass');
  const { errorInstance } = await checkProperty(fc.property(chain(1), expectSafe), { numRuns: 20 });
  expect(errorInstance.property).toBe('Peer Contract');
});
