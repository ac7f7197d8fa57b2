/**
 * Seeds and keyed random draws. Every random choice in a run is a pure function of the seed and the
 * choice's name, such as "the 3rd AppendEntries from n1 to n2" or "the 7th election timeout of n4".
 * Removing a message, fault or client therefore shifts no other choice, checkpoints need no
 * generator state, and a choice keeps its outcome when the code around it changes.
 *
 * A name is a stream (one per link and kind, timer, disk, and so on) plus an ordinal in that
 * stream. Values generated in bulk before a run, such as the fault timeline, come from a {@link
 * Sequence}, which uses pure-rand.
 */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus';
import { finalise32, hashName, mix32 } from './mix.ts';
import { describeValue, RaftSimError } from '../../lib/errors.ts';
import { unboxed } from '../../lib/numbers.ts';

/** A 64-bit seed as two 32-bit words. */
export interface Seed {
  readonly high: number;
  readonly low: number;
}

/**
 * A seed in any accepted form: an integer from 0 to 2^64-1, its decimal text, or a {@link Seed}.
 */
export type SeedLike = Seed | number | bigint | string;

const U64 = 1n << 64n;

/**
 * Reads a decimal seed, 0 .. 2^64-1. Returns undefined for anything else (signs, spaces, leading
 * zeros, exponents).
 */
export function parseSeed(text: string): Seed | undefined {
  if (!/^(0|[1-9][0-9]{0,19})$/.test(text)) return undefined;
  const value = BigInt(text);
  if (value >= U64) return undefined;
  return { high: Number(value >> 32n) | 0, low: Number(value & 0xffffffffn) | 0 };
}

/**
 * Converts any form of a seed. A number must be a safe integer. Throws RaftSimError E_USAGE for
 * anything else; `source` names the caller.
 */
export function seedOf(value: SeedLike, source = 'raft-sim'): Seed {
  if (isSeed(value)) return value;
  const isInteger = typeof value === 'bigint' || Number.isSafeInteger(value);
  const seed = isInteger || typeof value === 'string' ? parseSeed(String(value)) : undefined;
  if (seed !== undefined) return seed;
  throw new RaftSimError('E_USAGE', {
    source,
    path: 'seed',
    found: typeof value === 'bigint' ? `${value}n` : describeValue(value),
    expected: 'an integer from 0 to 2^64-1: a safe number, a bigint or a decimal string',
  });
}

function isSeed(value: unknown): value is Seed {
  if (typeof value !== 'object' || value === null) return false;
  const { high, low } = value as Seed;
  return isWord(high) && isWord(low);
}

function isWord(value: unknown): boolean {
  return typeof value === 'number' && ((value | 0) === value || value >>> 0 === value);
}

/** The decimal form that {@link parseSeed} reads. */
export function formatSeed(value: SeedLike): string {
  const seed = seedOf(value, 'formatSeed');
  return ((BigInt(seed.high >>> 0) << 32n) | BigInt(seed.low >>> 0)).toString();
}

/** The key of a random stream, hashed from both words of the seed and the stream's name. */
export type StreamKey = number;

/** Returns the key of the stream `name`, qualified by up to three integers such as node ids. */
export function streamKey(seed: Seed, name: string, a = 0, b = 0, c = 0): StreamKey {
  return mix32(mix32(mix32(streamsNamed(seed, name), a), b), c);
}

/**
 * Returns the prefix that {@link streamKey} mixes its integers into, for callers that need many
 * keys.
 */
export function streamsNamed(value: Seed, name: string): number {
  // All randomness passes here, so no caller can turn a plain number into seed 0.
  const seed = seedOf(value);
  let hash = NAME_HASHES.get(name);
  if (hash === undefined) {
    hash = hashName(name);
    if (NAME_HASHES.size < MAX_CACHED_NAMES) NAME_HASHES.set(name, hash);
  }
  return mix32(mix32(hash, seed.low), seed.high);
}

/** Caches the hashes of stream names. It is bounded because a user may generate names. */
const NAME_HASHES = new Map<string, number>();
const MAX_CACHED_NAMES = 1_000;

/** Returns the keys of the stream `name` for the ids 0 to `size`, as {@link streamKey} would. */
export function streamKeys(seed: Seed, name: string, size: number): StreamKey[] {
  const prefix = streamsNamed(seed, name);
  const keys: StreamKey[] = [];
  for (let id = 0; id <= size; id++) keys.push(mix32(mix32(mix32(prefix, id), 0), 0));
  return keys;
}

/**
 * The `ordinal`-th 32-bit word of a stream. Draw further words of the same decision with {@link
 * another}.
 */
export function draw(key: StreamKey, ordinal: number): number {
  return finalise32(Math.imul(ordinal + 1, 0x9e3779b1) ^ key);
}

/** Derives another word from `word`, for a choice that needs more than one. */
export function another(word: number): number {
  return finalise32((word + 0x6a09e667) | 0);
}

/**
 * Maps a word to 0 .. n-1. Multiplication in place of modulo: exact IEEE arithmetic, the same on
 * every engine, with a bias below n / 2^32.
 */
export function below(word: number, n: number): number {
  return Math.floor(((word >>> 0) * n) / 4294967296);
}

/** Maps a word to min .. max, both ends included. */
export function between(word: number, min: number, max: number): number {
  return max <= min ? min : min + below(word, max - min + 1);
}

/** The 32-bit threshold for {@link happens}: a probability in parts per million, 0 .. 1,000,000. */
export function threshold(ppm: number): number {
  return Math.floor((ppm * 4294967296) / 1_000_000);
}

/** Whether an event with this {@link threshold} happens for this word. */
export function happens(word: number, limit: number): boolean {
  return word >>> 0 < limit;
}

/** A named sequential random generator, for generating schedules before a run starts. */
export class Sequence {
  private readonly generator;

  constructor(seed: SeedLike, name: string) {
    // Four mixed words as state: a generator fed with a small seed would correlate neighbouring
    // seeds.
    const first = another(streamKey(seedOf(seed, 'Sequence'), name));
    const second = another(first);
    const third = another(second);
    this.generator = xoroshiro128plusFromState([first, second, third, another(third)]);
  }

  /**
   * An integer in min .. max, both ends included. Throws RangeError unless min <= max, both safe
   * integers.
   */
  int(min: number, max: number): number {
    if (!(min <= max)) throw new RangeError(`int(${min}, ${max}): min must not exceed max`);
    return unboxed(uniformInt(this.generator, min, max));
  }

  /** True with probability `ppm` in a million. */
  chance(ppm: number): boolean {
    return this.int(1, 1_000_000) <= ppm;
  }

  /** One of `items`, each equally likely. Throws RangeError on an empty list. */
  pick<T>(items: readonly T[]): T {
    return items[this.int(0, items.length - 1)]!;
  }

  /** A new array with the items in random order (Fisher-Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const result = items.slice();
    for (let i = result.length - 1; i > 0; i--) {
      const j = this.int(0, i);
      const swapped = result[i]!;
      result[i] = result[j]!;
      result[j] = swapped;
    }
    return result;
  }
}
