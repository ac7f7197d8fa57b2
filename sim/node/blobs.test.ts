import { expect, test } from '@jest/globals';
import { sizeOf } from './blobs.ts';

test.each([0, 1, 10, 11, 101, 1_234])('data with %i bytes has the size of its JSON', (length) => {
  const bytes = Uint8Array.from({ length }, (_, at) => 7 * at);
  const data = { state: bytes, parts: [bytes, Buffer.from(bytes)], term: 3 };
  expect(sizeOf(data)).toBe(JSON.stringify(data).length);
});
