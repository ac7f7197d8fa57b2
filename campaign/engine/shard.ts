/** Splits a campaign into shards. Machines run them independently; `merge` combines the results. */
import { MAX_SEED } from './seeds.ts';

/** One of `count` shards. */
export interface Shard {
  /** 1 .. `count`. */
  readonly index: number;
  readonly count: number;
}

export const MAX_SHARDS = 1_000_000;

/** The distance between the shards of an unbounded campaign: more seeds than a machine can run. */
const STRIDE = 1_000_000_000_000n;

/** An inclusive range. It is empty if `last` is less than `first`. */
export interface Range {
  readonly first: bigint;
  readonly last: bigint;
}

/** The consecutive seeds of a shard. Shards differ in size by at most one seed. */
export function seedsOfShard({ first, last }: Range, { index, count }: Shard): Range {
  const [before, shards] = [BigInt(index - 1), BigInt(count)];
  if (last === MAX_SEED) {
    const start = first + before * STRIDE;
    return { first: start, last: start + STRIDE - 1n };
  }
  return sliceRange({ first, last }, before, shards);
}

/** The zero-based indices of the jobs that belong to `shard`; all `count` without one. */
export function jobsOfShard(count: bigint, shard?: Shard): Range {
  const all = { first: 0n, last: count - 1n };
  return shard === undefined ? all : sliceRange(all, BigInt(shard.index - 1), BigInt(shard.count));
}

export function sizeOf({ first, last }: Range): bigint {
  return last - first + 1n;
}

function sliceRange(range: Range, before: bigint, shards: bigint): Range {
  const startOf = (part: bigint): bigint => range.first + (sizeOf(range) * part) / shards;
  return { first: startOf(before), last: startOf(before + 1n) - 1n };
}
