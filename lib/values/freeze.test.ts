import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ciTest } from '../../test/tiered-test.ts';
import { Freezer } from './freeze.ts';

function freeze(...values) {
  const freezer = new Freezer((kind) => new Error(`changed a ${kind}`));
  for (const value of values) freezer.freeze(value);
  return freezer;
}

test.each([
  ['Map', 'set', [1, 3]],
  ['Map', 'set', [2, undefined]],
  ['Map', 'delete', [1]],
  ['Map', 'clear', []],
  ['Set', 'add', [2]],
])('a frozen %s refuses %s with %j', (kind, method, args) => {
  const collection = kind === 'Map' ? new Map([[1, 2]]) : new Set([1]);
  freeze({ collection });
  expect(() => collection[method](...args)).toThrow(`changed a ${kind}`);
});

test('a call that changes nothing is allowed', () => {
  const [map, set, empty] = [new Map([[1, NaN]]), new Set([1]), new Set()];
  freeze(map, set, empty);
  const results = [map.set(1, NaN), map.delete(2), set.add(1), empty.clear()];
  expect(results).toEqual([map, false, set, undefined]);
});

test('freezing reaches keys, the parts of a frozen object, and the new end of a long list', () => {
  const [key, item, part, appended] = [{}, {}, {}, {}];
  const log = Array.from({ length: 2_000 }, () => ({}));
  const longer = [...log, appended];
  freeze(new Map([[key, item]]), Object.freeze({ part }), log, longer);
  expect([key, item, part, longer, ...longer].every(Object.isFrozen)).toBe(true);
});

test('a cycle is frozen', () => {
  const cycle = [];
  cycle.push(cycle);
  freeze(cycle);
  expect(Object.isFrozen(cycle)).toBe(true);
});

test.each([
  [Uint8Array.of(1), true],
  [new Date(0), true],
  [Object.freeze(new Map()), true],
  [Object.freeze(new Set()), true],
  [new Map(), false],
  [new Error('an instance'), false],
  [null, false],
])('whether %p leaves a gap is %p', (value, hasGaps) => {
  expect(freeze([value, {}]).hasGaps).toBe(hasGaps);
});

ciTest('no method of a Map or a Set changes a frozen one', () => {
  const script = `
    import { Freezer } from './lib/values/freeze.ts';
    const [refused, changed] = [[], []];
    for (const make of [() => new Map([[1, 2]]), () => new Set([1])])
      for (const name of Object.getOwnPropertyNames(make().constructor.prototype))
        for (const key of [1, 3]) {
          const collection = make();
          new Freezer(() => 'refused').freeze(collection);
          try {
            collection[name](key, () => 4);
          } catch (error) {
            if (error === 'refused') refused.push(name + ' ' + key);
          }
          if (String([...collection]) !== String([...make()])) changed.push(name);
        }
    console.log(JSON.stringify({ changed, inserts: refused.filter((each) => /^get/.test(each)) }));`;
  const out = execFileSync(process.execPath, [
    '--import',
    'tsx',
    '--input-type=module',
    '-e',
    script,
  ]);
  expect(JSON.parse(String(out))).toEqual({
    changed: [],
    inserts: ['getOrInsert 3', 'getOrInsertComputed 3'],
  });
});
