import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { addDigests, addRun, NO_RUN_DIGEST, type RunDigest } from './run-digest.ts';

type Run = readonly [seed: bigint, hash: string];

const digestOf = (runs: readonly Run[]): RunDigest =>
  runs.reduce((digest, [seed, hash]) => addRun(digest, seed, hash), NO_RUN_DIGEST);

const runs = fc.uniqueArray(fc.tuple(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), fc.string()), {
  selector: ([seed]) => seed,
  minLength: 1,
});

test('shard digests combine to the full digest in any order', async () => {
  await fc.assert(
    fc.property(runs, fc.nat(), (all, cut) => {
      const at = cut % all.length;
      const parts = addDigests(digestOf(all.slice(at)), digestOf(all.slice(0, at)));
      expect(parts).toBe(digestOf(all));
      expect(parts).toMatch(/^[0-9a-f]{64}$/);
    }),
  );
});

test('swapping the hashes of two runs changes the digest', () => {
  expect(
    digestOf([
      [1n, 'a'],
      [2n, 'b'],
    ]),
  ).not.toBe(
    digestOf([
      [1n, 'b'],
      [2n, 'a'],
    ]),
  );
});
