/**
 * Chance for peers that ask for it (`needs` in the contract): a generator that begins anew with each step, from the name of
 * what the step handles. So to leave one event out of a run moves no draw in another.
 */
import type { Chance } from '../../contract/index.ts';
import { below, draw, type StreamKey } from './choose.ts';

export class StepChance implements Chance {
  // Private, so that it goes on in a configuration that is frozen.
  #key: StreamKey = 0;
  #drawn = 0;

  /** A step begins whose draws go by `key`. */
  begin(key: StreamKey): void {
    this.#key = key;
    this.#drawn = 0;
  }

  /** By what the step under way draws. */
  get key(): StreamKey {
    return this.#key;
  }

  word(): number {
    return draw(this.#key, this.#drawn++) >>> 0;
  }

  below(n: number): number {
    return below(this.word(), n);
  }
}
