import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Service } from '../node/service.ts';
import { copyMessage } from './copy-message.ts';

const objectsIn = (value) =>
  typeof value === 'object' && value !== null
    ? [value, ...Object.values(value).flatMap(objectsIn)]
    : [];

test('a copy is equal, and shares no array or plain object', async () => {
  const anyValue = fc.anything({ withNullPrototype: true, withBigInt: true });
  await fc.assert(
    fc.property(anyValue, (value) => {
      const copy = copyMessage(value);
      expect(copy).toEqual(value);
      expect(objectsIn(copy).filter((each) => objectsIn(value).includes(each))).toEqual([]);
    }),
    { seed: 1 },
  );
});

test('a copy has every own property', () => {
  const tag = Symbol('tag');
  const entries = Object.freeze(Object.assign([1], { first: 7, length: 3 }));
  const message = { ...JSON.parse('{"__proto__": 1}'), entries, [tag]: 2 };
  const sizes = new WeakMap([[message, 4]]);
  Object.defineProperties(message, {
    hidden: { value: 3 },
    size: {
      get() {
        return sizes.get(this);
      },
    },
  });
  const copy = copyMessage(message);
  expect(Object.keys(copy)).toEqual(['__proto__', 'entries']);
  expect([copy[tag], copy.hidden, copy.size, copy.entries.first, copy.entries.length]).toEqual([
    2, 3, 4, 7, 3,
  ]);
});

test("instances and a service's state are shared", () => {
  const state = new Service({ initial: {} }).capture();
  for (const value of [
    new Map(),
    new Date(0),
    new Uint8Array(1),
    new (class extends Array {})(),
    state,
  ])
    expect(copyMessage({ value }).value).toBe(value);
});

test('a cycle and a list with holes keep their shape', () => {
  const ring = { items: [] };
  ring.items.push(ring, ring);
  const copy = copyMessage(ring);
  expect([copy === ring, copy.items[1] === copy]).toEqual([false, true]);
  for (const list of [
    Object.assign([1], { length: 2 }),
    Object.assign([], { length: 1, extra: 2 }),
  ])
    expect(copyMessage({ list })).toStrictEqual({ list });
});

test('a large value that many entries share is copied once', () => {
  const shared = Array.from({ length: 100 }, () => ({}));
  const copy = copyMessage(Array.from({ length: 100 }, () => shared));
  expect([copy[0] === shared, copy[0] === copy[1]]).toEqual([false, true]);
});

test('a long linked list is copied', () => {
  let list = null;
  for (let i = 0; i < 20_000; i++) list = { next: list };
  expect(copyMessage(list).next.next === list.next.next).toBe(false);
});
