import { expect, test } from '@jest/globals';
import { workersFor } from './chunk.ts';

test('uses no more workers than the work needs, and at least one', () => {
  expect([0n, 1n, 4n, 5n, 1_000n].map((runs) => workersFor(runs, 8))).toEqual([1, 1, 1, 2, 8]);
});
