import { expect, test } from '@jest/globals';
import { decodeGob } from './gob.ts';

const message = (...bytes: number[]): number[] => [bytes.length, ...bytes];

/** A stream of one `[]struct{ T int }`, for numbers from 1 to 63. */
function streamOf(numbers: readonly number[]): Uint8Array {
  return Uint8Array.from([
    ...message(0xff, 131, 2, 1, 2, 0xff, 132, 0, 1, 0xff, 130, 0, 0),
    ...message(0xff, 129, 3, 1, 2, 0xff, 130, 0, 1, 1, 1, 1, 84, 1, 4, 0, 0, 0),
    ...message(0xff, 132, 0, numbers.length, ...numbers.flatMap((each) => [1, 2 * each, 0])),
  ]);
}

test('a long list is decoded correctly after similar ones', () => {
  const ten = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
  const lists = [ten, ten, [...ten, 11], ten.with(9, 20), ten.slice(0, 9), ten.slice(1), []];
  const decoded = lists.map((each) => decodeGob(streamOf(each))[0] as { T: number }[]);
  expect(decoded.map((items) => items.map(({ T }) => T))).toEqual(lists);
});

test('a stream that ends after known descriptions is rejected', () => {
  const stream = streamOf([1]);
  decodeGob(stream);
  expect(() => decodeGob(stream.subarray(0, -8))).toThrow(RangeError);
});
