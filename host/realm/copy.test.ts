import { isDeepStrictEqual } from 'node:util';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { copyIn, copyJson, copyOut, withPrimitives } from './copy.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** Returns the result of a JSON round trip, or the name of the error that it throws. */
function outcome(copy: () => unknown): unknown {
  try {
    return copy();
  } catch (error) {
    return (error as Error).name;
  }
}

const roundTrip = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

ciTest('matches a JSON round trip for any value', async () => {
  const anything = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withNullPrototype: true,
    withSparseArray: true,
    withTypedArray: true,
    withUnicodeString: true,
  } as fc.ObjectConstraints);
  await fc.assert(
    fc.property(anything, (value) => {
      fc.pre(value !== undefined);
      const found = outcome(() => copyJson(value));
      expect(found).toEqual(outcome(() => roundTrip(value)));
      expect(JSON.stringify(found)).toBe(JSON.stringify(outcome(() => roundTrip(value))));
    }),
    { numRuns: sized(150) },
  );
});

test.each([
  ['-0 and NaN', [-0, NaN, Infinity]],
  ['a field called __proto__', JSON.parse('{"a":{"__proto__":{"b":1}}}')],
  ['what says itself what it is', { at: new Date(0), own: { toJSON: () => [1] } }],
  ['functions and symbols', { f: () => 1, s: Symbol('s'), l: [() => 1, undefined] }],
  [
    'objects of a class',
    [
      new (class Entry {
        term = 1;
        get twice() {
          return 2;
        }
      })(),
    ],
  ],
  ['objects of another realm', runInNewContext('({ a: [1, { b: "c" }], d: new Date(0) })')],
])('%s', (_, value) => {
  expect(JSON.stringify(copyJson(value))).toBe(JSON.stringify(value));
  expect(copyJson(value)).toStrictEqual(roundTrip(value));
});

test('rejects a circular value', () => {
  const ring: Record<string, unknown> = {};
  ring['next'] = { ring };
  expect(() => copyJson(ring)).toThrow(/circular/i);
});

class Frame {
  readonly payload = Buffer.from([0, 255, 34]);
}

test.each([
  ['a Buffer', Buffer.from('xé').subarray(1)],
  ['a long Uint8Array', Uint8Array.from({ length: 200_000 }, (_, i) => i % 251)],
  ['bigints', { small: [-1n], large: 1n << 70n }],
  [
    'what only resembles a box',
    [{ '<bigint>': '1', more: 2 }, { '<Buffer>': 1 }, { type: 'Buffer', data: [1] }],
  ],
])('%s crosses the boundary twice unchanged', (_, value) => {
  const stored = roundTrip(copyOut(value));
  expect(Object.getPrototypeOf(copyIn(stored))).toBe(Object.getPrototypeOf(value));
  expect(isDeepStrictEqual(copyIn(stored), value)).toBe(true);
});

test('bytes are found in objects of a class and behind toJSON', () => {
  const { payload } = new Frame();
  const value = [new Frame(), { toJSON: () => ({ payload, id: 1n }) }];
  expect(copyIn(copyOut(value))).toEqual([{ payload }, { payload, id: 1n }]);
  expect(copyIn(JSON.parse('{"__proto__":0,"a":{"<bigint>":"1"}}'))).toHaveProperty('a', 1n);
});

test('equal bytes compare as equal, whatever holds them', () => {
  const forms = [Buffer.from('ab'), Uint8Array.of(97, 98)].flatMap((bytes) => [
    { bytes, id: 2n },
    copyOut({ bytes, id: 2n }),
  ]);
  for (const form of forms) expect(withPrimitives(form)).toEqual({ bytes: 'ab', id: 2 });
  expect(withPrimitives([(1n << 60n) + 1n])).toEqual(['1152921504606846977']);
});
