/** A service that changes a state in place gets a note, and keeps its verdict. */
import { expect, test } from '@jest/globals';
import { nondeterminism } from '../../api/fuzz.ts';
import { run } from '../../api/run.ts';
import { replay } from '../../campaign/failures/replay.ts';
import { Freezer } from '../../lib/values/freeze.ts';
import { raft } from '../../raft/index.ts';
import { errorOf } from '../../test/error-of.ts';
import { watchStates } from './changed-states.ts';
import { replicaOf } from './sessions.ts';

const model = { name: 'counter', initial: 0, request: () => 1, apply: (n) => [n + 1, n + 1] };
const peerWith = (initial, apply) => ({
  ...raft,
  service: { ...model, replica: replicaOf({ initial, apply }) },
});
const runOf = (peer) => run(peer, { scenario: 'calm', seed: 1, servers: 3 });
const NOTE = 'Check the service counter first: it changes a state in place';

const counting = () => peerWith({ n: 0 }, (state) => [state, ++state.n]);

test.each([
  ['a field', counting],
  ['a Map', () => peerWith(new Map(), (state) => [state, state.set(state.size, 1).size])],
  [
    'a field that `toJSON` omits, beside a large part',
    () =>
      peerWith({ n: 0, toJSON: () => 0, large: Array(5_000).fill('text') }, (state) => [
        state,
        state.n++,
      ]),
  ],
  [
    'a list that only later states have',
    () =>
      peerWith({}, ({ list = [] }) => {
        const length = list.push(1);
        return [{ list }, length > 3 ? 0 : length];
      }),
  ],
])('the first note of a violation names a change of %s', (_, make) => {
  expect(runOf(make()).violation.notes[0]).toEqual({
    code: 'changed-in-place',
    text: expect.stringContaining(NOTE),
  });
});

test('a wrong service that copies its states gets no such note', () => {
  const { violation } = runOf(peerWith({ n: 0 }, ({ n }) => [{ n: n + 2 }, n + 2]));
  expect([violation.property, violation.notes]).toEqual(['Linearizability', undefined]);
});

test.each([
  [1, 'pass', undefined],
  [2, 'violation', 'Linearizability'],
])('with a harmless cache, a step of %i keeps the verdict %s', (step, verdict, property) => {
  const peer = peerWith({ n: 0, cache: new Set() }, ({ n, cache }) => [
    { n: n + step, cache: cache.add('warm') },
    n + step,
  ]);
  const result = runOf(peer);
  expect([result.verdict, result.violation?.property]).toEqual([verdict, property]);
});

test('watching a state calls none of its code', () => {
  let calls = 0;
  class Lazy extends Map {
    get size() {
      return calls++;
    }
  }
  const state = () => ({
    map: new Lazy(),
    get lazy() {
      return calls++;
    },
    toJSON: () => calls++,
  });
  const early = watchStates({ ...model, initial: state() });
  early.remember(state());
  expect([early.hasChanged(), calls]).toEqual([false, 0]);
});

test.each([
  ['bytes', (size) => new Uint8Array(size)],
  ['numbers', (size) => new Float64Array(size)],
  ['a list', (size) => Array(size).fill(0)],
])('the elements of %s are read only if they are few', (_, make) => {
  const changes = (size) => {
    const initial = make(size);
    const early = watchStates({ ...model, initial });
    initial[0] = 1;
    return early.hasChanged();
  };
  expect([changes(1_000), changes(100_000)]).toEqual([true, false]);
});

test.each([
  ['a hash', 17, false],
  ['a text', 'leader', true],
])('an undefined field that gets %s', (_, value, isChange) => {
  const initial = { key: { memo: undefined } };
  const early = watchStates({ ...model, initial });
  initial.key.memo = value;
  expect(early.hasChanged()).toBe(isChange);
});

class Tags extends Set {}
class Account {
  limits = new Map([['day', 1]]);
}

test.each([
  ['a Map', () => new Map([[1, 1]]), (map) => Map.prototype.set.call(map, 1, 2)],
  ['a Set', () => new Set([1]), (set) => Set.prototype.add.call(set, 2)],
  ['a subclass of Set', () => new Tags([1]), (set) => Set.prototype.clear.call(set)],
  [
    'a Set in a Map in a list',
    () => [new Map([[1, new Set()]])],
    ([map]) => Set.prototype.add.call(map.get(1), 2),
  ],
  ['a Map in an instance', () => new Account(), ({ limits }) => Map.prototype.clear.call(limits)],
  ['bytes in a Map', () => new Map([[1, new Uint8Array(1)]]), (map) => map.get(1).fill(1)],
  ['a Date in a Set', () => new Set([new Date(0)]), (set) => [...set][0].setTime(1)],
])('freezing %s is no change, and does not hide one', (_, make, change) => {
  const initial = make();
  const early = watchStates({ ...model, initial });
  new Freezer((kind) => new Error(kind)).freeze(initial);
  expect(early.hasChanged()).toBe(false);
  change(initial);
  expect(early.hasChanged()).toBe(true);
});

test('E_NONDETERMINISM has the note too', () => {
  const peer = counting();
  const { schedule, hash } = runOf(peer);
  const { code, hint } = errorOf(() => replay(peer, schedule, 'seed 1'));
  expect([code, hint.slice(0, NOTE.length)]).toEqual(['E_NONDETERMINISM', NOTE]);
  expect(nondeterminism(peer, schedule, hash, 'another').message).toContain(NOTE);
});

test('a proxy that cannot describe its keys is left unread', () => {
  const limits = new Proxy({}, { ownKeys: () => ['max'], get: () => 10 });
  const early = watchStates({ ...model, initial: { limits } });
  early.remember({ limits: new Proxy(limits, {}) });
  expect(early.hasChanged()).toBe(false);
});
