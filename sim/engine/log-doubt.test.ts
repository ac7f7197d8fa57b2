import { expect, test } from '@jest/globals';
import { invariantOf } from '../check/invariants/index.ts';
import { doubtAfter, isInDoubt, NO_DOUBT, whyWithheld } from './log-doubt.ts';

const entry = { index: 2, term: 1, command: 'c1.1' };
const FACTS = {
  entry,
  snapshot: entry,
  index: 2,
  matchIndex: 2,
  follower: 2,
  term: 1,
  write: { request: 'c1.1' },
};

/** Whether a violation by n1 is withheld, if n1 and n2 show `lags` now and some server has shown `earlier`. */
function isWithheld(property, code, earlier, lags, adapterTraits = {}) {
  const { kind, compares, breaches } = invariantOf({ property });
  const refersTo = breaches[code].refersTo?.({ ...FACTS, operations: [] }) ?? [];
  const violation = { property, code, kind, compares, refersTo, facts: FACTS, peer: 1 };
  const nodes = lags.map((lag, at) => ({ id: at + 1, view: { lag } }));
  const doubt = doubtAfter(doubtAfter(NO_DOUBT, [{ view: { lag: earlier } }]), nodes);
  return isInDoubt({ nodes, peer: { adapterTraits } }, doubt, violation);
}

test.each([
  ['Election Safety', 'second-leader', false, false],
  ['Vote Once', 'second-vote', false, false],
  ['Effect Ordering', 'unsaved-entries', false, false],
  ['Log Matching', 'written-otherwise-before', false, false],
  ['Log Matching', 'kept-behind-snapshot', false, true],
  ['Acknowledged Means Committed', 'early', false, true],
  ['Match Truth', 'match-not-held', true, true],
  ['Monotone Match', 'match-index-fell', true, true],
  ['State Machine Safety', 'committed-another', true, true],
])('%s: %s is withheld during a lag: %p, and after a guess: %p', (property, code, ...expected) => {
  expect([
    isWithheld(property, code, 'seen', ['possible']),
    isWithheld(property, code, 'guessed', [undefined]),
  ]).toEqual(expected);
});

test.each([
  ['no server has been seen to queue', 'possible', ['possible'], false],
  ['every queue is empty', 'seen', [undefined, undefined], false],
  ['only another server lags', 'seen', [undefined, 'possible'], false],
  ['the server lags', 'seen', ['possible', undefined], true],
])('whether a check of one log is in doubt if %s', (_, earlier, lags, expected) => {
  expect(isWithheld('Commit Within Log', 'commit-behind-end', earlier, lags)).toBe(expected);
});

test.each([
  ['change-pending', { commitIndex: 1 }, { 'commit index': 'not shown' }, true],
  ['nothing-committed', { committedTerm: 1 }, { 'commit index': 'not shown' }, true],
  ['several-voters', {}, { 'commit index': 'not shown' }, false],
  ['change-pending', { commitIndex: 1 }, {}, false],
])(
  'whether %s with %j needs `commitIndex` if a class hides %j',
  (code, facts, hidden, expected) => {
    const world = { peer: { adapterTraits: { infersClaims: true, hidden } } };
    const reason = whyWithheld(world, NO_DOUBT, { property: 'One Change at a Time', code, facts });
    expect(reason).toEqual(expected ? expect.stringContaining('return `commitIndex`') : null);
  },
);
