/** Copies of a state share what a step has left alone, and never hide what it has changed. */
import { expect, test } from '@jest/globals';
import { copyForDisplay } from './copy.ts';

const copy = (value) => copyForDisplay(value, { maxItems: 1_000, callsGetters: true });
const entries = () => Array.from({ length: 100 }, (_, term) => ({ term }));

test('an unchanged state has the same copy, whatever it holds', () => {
  const state = { log: entries(), calls: { send() {} }, at: new Date(0), votes: new Set([1]) };
  expect(copy(state)).toBe(copy(state));
});

test.each([
  ['changes in place', (log) => void (log[3].term = -1)],
  ['gains a field', (log) => void (log[3].isDone = true)],
  ['gains an object', (log) => void (log[3].term = { high: 1 })],
  ['is replaced', (log) => void (log[3] = { term: -1 })],
  ['is appended', (log) => log.push({ term: -1 })],
  ['is cut off', (log) => log.pop()],
  ['is compacted', (log) => log.shift()],
])('an entry of a long log that %s changes only the later copy', (_, change) => {
  const state = { log: entries() };
  const before = copy(state);
  change(state.log);
  expect([before, copy(state)]).toEqual([{ log: entries() }, state]);
});

test('a frozen record may compute its fields', () => {
  let term = 1;
  const facade = Object.freeze({
    get term() {
      return term++;
    },
  });
  expect(copy(facade)).not.toEqual(copy(facade));
});

test('a frozen entry of a long log may compute its fields', () => {
  let term = 1;
  const log = [
    ...entries(),
    Object.freeze(Object.defineProperty({}, 'term', { enumerable: true, get: () => term })),
  ];
  copy(log);
  term = 2;
  expect(copy(log).at(-1)).toEqual({ term: 2 });
});

test('a long log whose copy begins another copy of it shows a change in both', () => {
  class Owned {
    term = 0;
  }
  const log = [new Owned(), ...entries()];
  const inner = [];
  const privateParts = () => (inner.push(copy(log)), []);
  const outer = () => copyForDisplay(log, { privateParts });
  outer();
  log[5].term = -1;
  expect([outer()[5], inner.at(-1)[5]]).toEqual([{ term: -1 }, { term: -1 }]);
});

test('another date is a change', () => {
  const state = { at: new Date(0) };
  const before = copy(state);
  state.at.setTime(1);
  expect([before.at.value, copy(state).at.value]).toEqual([
    new Date(0).toJSON(),
    state.at.toJSON(),
  ]);
});
