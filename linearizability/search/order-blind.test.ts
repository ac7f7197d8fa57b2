/** The order of a Map or a Set costs no time unless the model depends on it. */
import { expect, test } from '@jest/globals';
import { check } from '../check.ts';

const LIMITS = { steps: 6_000, places: 100_000 };
const PAIRS = 24;

/** Pairs of concurrent insertions, and then one operation `last` for each of `outputs`. */
function history(outputs) {
  const adds = Array.from({ length: 2 * PAIRS }, (_, n) => {
    const began = 2 * n - (n % 2);
    return { process: n % 2, input: 100 + n, output: true, began, ended: began + 2 };
  });
  const last = outputs.map((output, at) => {
    const began = 4 * PAIRS + 2 * at;
    return { process: 0, input: 'last', output, began, ended: began + 1 };
  });
  return [...adds, ...last];
}

function verdictOf(initial, add, last, outputs) {
  const apply = (state, input) =>
    input === 'last' ? [state, last(state)] : [add(state, input), true];
  return check({ name: 'model', initial, apply }, history(outputs), LIMITS).verdict;
}

const withMember = (set, n) => new Set(set).add(n);

test.each([
  ['a Set', new Set(), withMember, (set) => set.size],
  ['a Map', new Map(), (map, n) => new Map(map).set(n, n), (map) => map.size],
  [
    'a Set in a Map in a record',
    { tags: new Map([['x', new Set()]]) },
    ({ tags }, n) => ({ tags: new Map([['x', withMember(tags.get('x'), n)]]) }),
    ({ tags }) => tags.get('x').size,
  ],
])('a wrong size of %s is rejected', (_, initial, add, sizeOf) => {
  const verdict = (size) => verdictOf(initial, add, sizeOf, [size]);
  expect([verdict(2 * PAIRS), verdict(0)]).toEqual(['linearizable', 'not-linearizable']);
});

const successor = (list) => list[(list.indexOf(100) + 1) % list.length];

// Only the other order of the first pair explains each answer, which the search is too slow to find.
test.each([
  ['its head', (list) => list[0], 101],
  ['a position', (list) => list.indexOf(100) === 1, true],
  ['a ring', successor, 102],
  ['a neighbour', (list) => list[list.indexOf(100) + 1] === 102, true],
])('a model that uses the order of a Set for %s is not rejected', (_, read, output) => {
  expect(verdictOf(new Set(), withMember, (set) => read([...set]), [output])).toBe('unknown');
});

test('an answer that only a sorted queue explains is not accepted', () => {
  expect(verdictOf(new Set([999]), withMember, (set) => [...set][0], [100])).toBe('unknown');
});

test('a rejection without the order is marked, unless a search with it decides', () => {
  const queue = (isAsked) => ({
    name: 'queue',
    initial: new Set(),
    apply: (set, input) =>
      input === 'last' ? [set, isAsked([...set].join(''))] : [withMember(set, input), true],
  });
  const joins = [...'abcdefg'].map((input) => ({
    process: input,
    input,
    output: true,
    began: 0,
    ended: 1,
  }));
  const last = { process: 'z', input: 'last', output: true, began: 2, ended: 3 };
  const verdict = (isAsked) => check(queue(isAsked), [...joins, last]);
  expect(verdict((order) => order === 'dgbfcea').verdict).toBe('linearizable');
  expect(verdict(() => false)).toMatchObject({ verdict: 'not-linearizable' });
  expect(verdict(() => false).doubt).toBeUndefined();
  expect(
    check(
      queue(() => false),
      history([true]),
      LIMITS,
    ).doubt,
  ).toMatch(/order of its Maps/);
});
