import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { copyJson } from './copy.ts';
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

ciTest('matches a JSON round trip for any value', () => {
  const anything = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withNullPrototype: true,
    withSparseArray: true,
    withTypedArray: true,
    withUnicodeString: true,
  } as fc.ObjectConstraints);
  fc.assert(
    fc.property(anything, (value) => {
      fc.pre(value !== undefined);
      const found = outcome(() => copyJson(value));
      expect(found).toEqual(outcome(() => roundTrip(value)));
      expect(JSON.stringify(found)).toBe(JSON.stringify(outcome(() => roundTrip(value))));
    }),
    { numRuns: sized({ check: 150, nightly: 2_000 }) },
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
