/**
 * Chance for peers that ask for it (`needs` in the contract): a generator that begins anew with each step, from the name of
 * what the step handles. So to leave one event out of a run moves no draw in another.
 */
import type { Chance, Clock, Us, PeerConfig } from '../../contract/index.ts';
import { below, draw, between, type StreamKey } from './choose.ts';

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

/**
 * Time for peers that ask for it (`needs` in the contract): an interval that contains the true time, drawn anew for each
 * step from the name of what the step handles. So a peer that takes either end, or the middle, for the time is found out.
 *
 * Not modelled: a clock that is wrong about its own error.
 */

export class StepClock implements Clock {
  // Private, so that it goes on in a configuration that is frozen.
  #earliestUs: Us = 0;
  readonly #widthUs: Us;

  /** The interval is `widthUs` wide. */
  constructor(widthUs: Us) {
    this.#widthUs = widthUs;
  }

  /** A step begins at `nowUs`, whose draws go by `key`. */
  begin(key: StreamKey, nowUs: Us): void {
    this.#earliestUs = nowUs - between(draw(key, 0), 0, this.#widthUs);
  }

  /** A step is repeated in which the clock said this. */
  repeat(earliestUs: Us): void {
    this.#earliestUs = earliestUs;
  }

  get earliestUs(): Us {
    return this.#earliestUs;
  }

  get latestUs(): Us {
    return this.#earliestUs + this.#widthUs;
  }
}

/** What a step was supplied with from the world's side, for whoever repeats it. */

export interface Supplied {
  /** By what it drew its random numbers. */
  readonly key: StreamKey;
  /** What the clock said. */
  readonly earliestUs: Us;
}

const NOTHING: Supplied = { key: 0, earliestUs: 0 };

/** What the step under way is supplied with by this configuration. */
export function suppliedBy({ chance, clock }: PeerConfig): Supplied {
  if (chance === undefined && clock === undefined) return NOTHING;
  const key = chance instanceof StepChance ? chance.key : 0;
  return { key, earliestUs: clock?.earliestUs ?? 0 };
}

/** A step is repeated, with the same supplies. */
export function supplyAgain({ chance, clock }: PeerConfig, { key, earliestUs }: Supplied): void {
  if (chance instanceof StepChance) chance.begin(key);
  if (clock instanceof StepClock) clock.repeat(earliestUs);
}
