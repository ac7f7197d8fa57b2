/**
 * The choices that depend only on a run's seed: its cluster size and whether it is repeated. This
 * makes the runs independent of the number of workers and of their order.
 */
import { below, draw, streamKey, type Seed } from '../../sim/random/choose.ts';

export { peersOf, type PeerRange } from '../../scenarios/recipes/sizes.ts';

export const MAX_SEED = (1n << 64n) - 1n;

/** On average, one seed in this many is run twice. */
const REPEAT_ONE_IN = 20;

/** One seed in this many is repeated with frozen values, which is several times slower. */
const FREEZE_ONE_IN = 500;

/** Converts a number to a seed. Throws RangeError unless it is in 0 .. {@link MAX_SEED}. */
export function toSeed(value: bigint): Seed {
  if (value < 0n || value > MAX_SEED) throw new RangeError(`seed ${value} is out of range`);
  return { high: Number(value >> 32n) | 0, low: Number(value & 0xffffffffn) | 0 };
}

export interface FirstSeed {
  readonly firstSeed: bigint;
}

/** Whether this seed is run twice to check determinism. The first of a campaign always is. */
export function isRepeated(spec: FirstSeed, value: bigint): boolean {
  return isChosen(spec, value, 'repeat', REPEAT_ONE_IN);
}

/** Whether this seed is repeated with frozen inputs and outputs. The first one always is. */
export function isFrozen(spec: FirstSeed, value: bigint): boolean {
  return isChosen(spec, value, 'freeze', FREEZE_ONE_IN);
}

function isChosen({ firstSeed }: FirstSeed, value: bigint, stream: string, oneIn: number): boolean {
  return value === firstSeed || below(draw(streamKey(toSeed(value), stream), 0), oneIn) === 0;
}
