import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseSeedRange, toSeedSet } from '../../cli/options/parse.ts';
import { runCount, seedsOf } from '../kinds/fuzz/runs.ts';
import { formatSeeds, hasSeed, isOrdered, rankOf, seedAt, seedCount } from './seed-set.ts';

test('a list has each of its seeds once, and its shards divide them', async () => {
  const lists = fc.array(fc.bigInt(0n, 25n), { minLength: 1, maxLength: 15 });
  await fc.assert(
    fc.property(lists, fc.integer({ min: 1, max: 6 }), (given, count) => {
      const seeds = [...new Set(given)].toSorted((a, b) => Number(a - b));
      const set = toSeedSet(parseSeedRange(given.join(',')));
      expect([seedCount(set), isOrdered(set)]).toEqual([BigInt(seeds.length), true]);
      expect(toSeedSet(parseSeedRange(formatSeeds(set)))).toEqual(set);
      const all = Array.from({ length: 27 }, (_, i) => BigInt(i));
      expect(all.filter((seed) => hasSeed(set, seed))).toEqual(seeds);
      const sharded = Array.from({ length: count }, (_, i) => {
        const spec = {
          ...set,
          scenario: '',
          peersMin: 1,
          peersMax: 1,
          shard: { index: i + 1, count },
        };
        const start = rankOf(set, seedsOf(spec).first);
        return Array.from({ length: Number(runCount(spec)) }, (__, k) =>
          seedAt(set, start + BigInt(k)),
        );
      });
      expect(sharded.flat()).toEqual(seeds);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('the rest of a list may begin in a gap', () => {
  const set = toSeedSet(parseSeedRange('1..4,9,20..29'));
  expect(formatSeeds(set, { first: 5n, last: 25n })).toBe('9,20..25');
});
