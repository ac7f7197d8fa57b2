import { expect, jest, test } from '@jest/globals';
import fc from 'fast-check';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { errorOf } from '../../test/error-of.ts';
import { leading } from '../../test/tier.ts';
import { expectSafe } from './expect-safe.ts';
import { runForTest } from './failure.ts';
import { Guards } from './guards.ts';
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

function verdictOf(arbitrary, numRuns, seed = 1) {
  try {
    fc.assert(fc.property(arbitrary, expectSafe), { seed, numRuns });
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
  (healthy, before, mute, after) => {
    expect(verdictOf(FORMS[healthy](false), before)).toBe('pass');
    expect(verdictOf(FORMS[mute](true), after, 2)).toBe('NothingProven');
  },
);

test('the idle runs of short properties do not add up', () => {
  for (const seed of [1, 2, 3]) expect(verdictOf(FORMS.options(true), 8, seed)).toBe('pass');
  expect(verdictOf(FORMS.fixed(false), 2)).toBe('pass');
});

test('a report that throws gives the violation and the error', () => {
  const faulty = createRaftPeer({ mayVoteFor: () => true });
  const property = fc.property(runs(faulty, { failures: null }), expectSafe);
  const [{ schedule }] = fc.check(property, { seed: 1 }).counterexample;
  const reporting = {
    save: () => ({ lines: [], target: null }),
    commands() {
      throw new Error('no shell');
    },
  };
  const run = runForTest(faulty, schedule, {}, reporting);
  expect(() => expectSafe(run)).toThrow(/^Vote Once[^]+could not be made: .*no shell/);
});

test('a property names once what its peer does not declare, unless its author accepts that', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  const bare = { ...raft, name: 'bare', claims: undefined, inputs: [], rules: [] };
  const all = ['claims', 'reads', 'membership changes'];
  for (const untested of [all, ['membership changes'], ['membership changes']])
    fc.sample(runs(bare, { untested, failures: null }), { seed: 1, numRuns: 2 });
  expect(warn.mock.calls.flat()).toEqual([
    "Not tested in bare: claims (no `claims`), reads (no 'read' in `inputs`). " +
      "To accept this, give runs `untested: ['claims', 'reads', 'membership changes']`.",
    { type: 'RaftSimWarning', code: 'RAFT_SIM_UNTESTED' },
  ]);
  expect(errorOf(() => runs(bare, { untested: ['read'] })).path).toBe('untested[0]');
});

test('only the first runs of a property are all repeated with frozen states', () => {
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
  fc.assert(property, { seed: 1, numRuns: 5 });
  expect(frozen).toEqual([true, true, true, false, false]);
});

test('a run is late in a chain once the bias has risen, until a new property begins', () => {
  const placeOf = (bias, guards = new Guards(peer, 'places')) => {
    guards.begin(bias);
    return guards.placeInChain;
  };
  expect([3, 3, 2, 2, 3].map((bias) => placeOf(bias))).toEqual([
    'none',
    'late',
    'none',
    'none',
    'late',
  ]);
  expect(placeOf(3, new Guards({}, 'places'))).toBe('late');
  // An arbitrary that runs twice ends the chain.
  const reused = new Guards(peer, 'places');
  expect([placeOf(3, reused), placeOf(3, reused), placeOf(3)]).toEqual(['late', 'none', 'none']);
});
