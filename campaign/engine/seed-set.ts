/**
 * The seeds of a campaign: a range, less the seeds that a list such as `1..9,42` skips. Campaigns
 * and shards count them by rank, which is the zero-based position in ascending order.
 */
import { MAX_SEED } from './seeds.ts';
import { sizeOf, type Range } from './shard.ts';

export interface SeedSet {
  readonly firstSeed: bigint;
  /** Inclusive. A campaign limited only by time has the largest possible seed here. */
  readonly lastSeed: bigint;
  /** Ascending, with at least one seed of the set on each side of each. Absent if there are none. */
  readonly skipped?: readonly Range[] | undefined;
}

/** The number of the set's seeds below `seed`, which is from `firstSeed` to `lastSeed + 1`. */
export function rankOf({ firstSeed, skipped = [] }: SeedSet, seed: bigint): bigint {
  let rank = seed - firstSeed;
  for (const { first, last } of skipped) {
    if (seed <= first) break;
    rank -= (seed > last ? last + 1n : seed) - first;
  }
  return rank;
}

/** The seed of this rank. Beyond either end of the set, the seeds continue without gaps. */
export function seedAt({ firstSeed, skipped = [] }: SeedSet, rank: bigint): bigint {
  let seed = firstSeed + rank;
  for (const gap of skipped) {
    if (seed < gap.first) break;
    seed += sizeOf(gap);
  }
  return seed;
}

/** The number of the set's seeds within `range`; by default, of all. */
export function seedCount(set: SeedSet, { first, last }: Range = boundsOf(set)): bigint {
  return rankOf(set, last + 1n) - rankOf(set, first);
}

export function hasSeed(set: SeedSet, seed: bigint): boolean {
  const isWithin = seed >= set.firstSeed && seed <= set.lastSeed;
  return isWithin && seedCount(set, { first: seed, last: seed }) === 1n;
}

/** Whether `skipped` has the documented order. For stored sets. */
export function isOrdered({ firstSeed, lastSeed, skipped = [] }: SeedSet): boolean {
  return skipped.every(({ first, last }, i) => {
    const before = i === 0 ? firstSeed : skipped[i - 1]!.last + 1n;
    return first > before && last >= first && last < lastSeed;
  });
}

/**
 * The set's seeds within `range` as `--seeds` takes them: `1..400`, `1..` if they have no end, or
 * `1..9,42`.
 */
export function formatSeeds(set: SeedSet, { first, last }: Range = boundsOf(set)): string {
  const gaps = (set.skipped ?? []).filter((gap) => gap.last >= first && gap.first <= last);
  if (gaps.length === 0) return `${first}..${last === MAX_SEED ? '' : last}`;
  const starts = [first, ...gaps.map((gap) => gap.last + 1n)];
  return starts
    .flatMap((start, i) => {
      const end = (gaps[i]?.first ?? last + 1n) - 1n;
      return end < start ? [] : end === start ? `${start}` : `${start}..${end}`;
    })
    .join(',');
}

function boundsOf({ firstSeed, lastSeed }: SeedSet): Range {
  return { first: firstSeed, last: lastSeed };
}
