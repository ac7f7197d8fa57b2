import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseCheckedJson } from '../../sim/schedule/file/checked-json.ts';
import { anyData, Box } from '../../test/any-value.ts';
import { sized } from '../../test/tier.ts';
import { jsonText } from '../errors.ts';
import { inexactPartOf, loadValue, storeValue } from './stored-value.ts';
import { exactKey } from './value-text.ts';

const throughFile = (value) => parseCheckedJson(jsonText(storeValue(value)), 'x', 'a value');
const reloaded = (value) => loadValue(throughFile(value));

test.each([
  [{ op: 'put', to: [1, null, 'é'] }, '{"op":"put","to":[1,null,"é"]}'],
  [undefined, '-1'],
  [[NaN, Infinity, -Infinity, -0, undefined], '[[-3,-4,-5,-6,-1]]'],
  [
    { n: 5n, at: new Date(0) },
    '[{"n":1,"at":2},["BigInt","5"],["Date","1970-01-01T00:00:00.000Z"]]',
  ],
  [new Map([['k', new Set([7])]]), '[["Map",1,2],"k",["Set",3],7]'],
  [Uint8Array.of(1, 2, 3, 4).subarray(1, 3), '[["Uint8Array",1],["ArrayBuffer","AgM="]]'],
  [Buffer.from('hi'), '[["Buffer",1],["ArrayBuffer","aGk="]]'],
  [/a/g, '[["RegExp","a","g"]]'],
  [Object.assign(Object.create(null), { a: 1 }), '[["null","a",1],1]'],
  [Object.assign([], { 1: 'a' }), '[[-2,1],"a"]'],
  [Object.assign([], { 99: 'a' }), '[[-7,100,99,1],"a"]'],
  [JSON.parse('{"__proto__":1}'), '[{"___proto__":1},1]'],
  [{ $devalue: 1 }, '[{"$devalue":1},1]'],
])('stored files rely on the encoding of %p', (value, text) => {
  const stored = text.startsWith('{') ? JSON.parse(text) : { $devalue: text };
  expect(storeValue(value)).toEqual(stored);
  expect(loadValue(stored)).toEqual(value);
});

test('all data comes back from a file as it was', async () => {
  await fc.assert(
    fc.property(anyData, (value) => {
      const stored = throughFile(value);
      expect(inexactPartOf(stored)).toBeNull();
      expect(exactKey(loadValue(stored))).toBe(exactKey(value));
      expect(storeValue(loadValue(stored))).toEqual(stored);
    }),
    { seed: 1, numRuns: sized(300) },
  );
});

test('a value may exceed the limits of a file on depth and fields', () => {
  const deep = Array.from({ length: 200 }).reduce((inner) => ({ inner }), 0);
  const wide = Object.fromEntries(Array.from({ length: 10_001 }, (_, i) => [`k${i}`, i]));
  for (const value of [deep, wide, 'x'.repeat(100_000)])
    expect(JSON.stringify(reloaded(value))).toBe(JSON.stringify(value));
});

test('a Buffer stays a Buffer, and a cycle a cycle', () => {
  const value = { bytes: Buffer.from('hi') };
  value.self = value;
  const loaded = reloaded(value);
  expect([Buffer.isBuffer(loaded.bytes), loaded.self === loaded]).toEqual([true, true]);
});

test('the values of another realm are exact', () => {
  const value = runInNewContext('[{}, new Map([[1, new Set()]]), new Date(5), new Int8Array(2)]');
  expect(inexactPartOf(storeValue(value))).toBeNull();
  expect(reloaded(value)).toEqual([{}, new Map([[1, new Set()]]), new Date(5), new Int8Array(2)]);
  expect(storeValue(runInNewContext('({ a: [1] })'))).toEqual({ a: [1] });
});

class Secret {
  #amount = 5n;
  toJSON() {
    return { amount: this.#amount };
  }
}
class Queue extends Array {}
const revoked = Proxy.revocable({}, {});
revoked.revoke();

test.each([
  ['an instance of Box', { all: [new Box(1n)] }, { all: [{ content: 1n }] }],
  ['an instance of Secret', new Secret(), { amount: 5n }],
  ['an instance of Queue', Queue.of(1), [1]],
  ['an instance of Error', new Error('no'), { name: 'Error', message: 'no', cause: undefined }],
  ['a function', { a: 1, run() {} }, { a: 1 }],
  ['an instance of Promise', Promise.resolve(), {}],
  ['a symbol', [Symbol('s')], [undefined]],
  ['an object with hidden or extra fields', { [Symbol('s')]: 1 }, {}],
  ['an object with hidden or extra fields', Object.assign([1], { more: 2 }), [1]],
  ['a value that is too deep or unreadable', [revoked.proxy], undefined],
])('%s is known to be inexact', (part, value, loaded) => {
  expect(inexactPartOf(throughFile(value))).toBe(part);
  expect(reloaded(value)).toStrictEqual(loaded);
});

test.each([[7], ['['], ['[]'], ['[["Map",5,6]]'], ['[["Buffer",1],9]'], ['[["Other",0]]']])(
  'the corrupt encoding %p is rejected',
  ($devalue) => {
    expect(() => loadValue({ $devalue }, 'x.json', 'a[0]')).toThrow(
      expect.objectContaining({ code: 'E_SCHEMA', source: 'x.json', path: 'a[0]' }),
    );
  },
);
