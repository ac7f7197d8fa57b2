import { expect, test } from '@jest/globals';
import { fieldsIn } from './message-fields.ts';

const fieldsOf = (message, peer?) => Object.fromEntries(fieldsIn({ peer }, message));

test.each([
  [
    { prev: { index: 7n }, ok: false, hint: null },
    { '.prev.index': 7, '.ok': false, '.hint': null },
  ],
  ['at: 12, at: -3', { '.at#1': 12, '.at#2': -3, '': 'at, at' }],
  ['9b1deb4d-3b7d-4bad-9bdd-2b0d7b3dcb6d', { '': '' }],
  ['12345678', { '.#1': 12_345_678, '': '' }],
  [Buffer.from('term\t5'), { '.term#1': 5, '': 'term' }],
  [[[[[[1, [2]]]]]], { '.0.0.0.0.0': 1 }],
])('the fields of %p are %j', (message, fields) => {
  expect(fieldsOf(message)).toEqual(fields);
});

test('binary data may hold an integer at any byte, in any common encoding', () => {
  expect(fieldsOf(Uint8Array.of(128, 2, 1))).toMatchObject({
    '@0': 128,
    '@0 little-endian': 0x0280,
    '@0 big-endian': 0x8002,
    '@0 varint': 256,
    '@1 varint': 2,
    '@2 little-endian': 1,
  });
});

test('only the ends of long data, and the start of a long list, are read', () => {
  const text = ['first=1', 'middle=2', 'last=3'].join(' '.repeat(200));
  for (const data of [text, Buffer.from(text)])
    expect(Object.keys(fieldsOf(data))).toEqual(['.first#1', '.last#1', '']);
  expect(Object.keys(fieldsOf(Array(100).fill(0)))).toHaveLength(8);
});

test("an adapter's envelope is left out", () => {
  const peer = { adapterTraits: { contentOf: ({ body }) => body } };
  expect(fieldsOf({ call: 9, body: { term: 2 } }, peer)).toEqual({ '.term': 2 });
});
