/** The random stream of one walk. Its whole state is a counter, so a walk can be cloned midway. */
import { draw, happens, type StreamKey } from '../../random/choose.ts';

export class Dice {
  private readonly key: StreamKey;
  private drawn: number;

  constructor(key: StreamKey, drawn = 0) {
    this.key = key;
    this.drawn = drawn;
  }

  /** An integer in 0 .. n-1; n is 1 .. 2^31-1. */
  below(n: number): number {
    return (((draw(this.key, this.drawn++) >>> 0) * n) / 4294967296) | 0;
  }

  /** Returns true with the probability `limit`, a `threshold` from random/choose.ts. */
  happens(limit: number): boolean {
    return happens(draw(this.key, this.drawn++), limit);
  }

  /** Picks uniformly from `items`, which must not be empty. */
  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  /** Picks an index of `weights` in proportion to its weight. `total` is their sum, at least 1. */
  weighed(weights: readonly number[], total: number): number {
    let rest = this.below(total);
    for (let i = 0; i < weights.length; i++) {
      rest -= weights[i]!;
      if (rest < 0) return i;
    }
    return weights.length - 1;
  }

  clone(): Dice {
    return new Dice(this.key, this.drawn);
  }
}
