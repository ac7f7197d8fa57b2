/**
 * The random generator and the clock for peers that declare them in `needs`. Both are reseeded in
 * every step from the identity of its input, so removing one event from a run shifts no draw in
 * another.
 */
import type { Chance, Clock, Us, PeerConfig, SharedClock } from '../../contract/index.ts';
import { below, draw, between, type StreamKey } from './choose.ts';
import { mix32 } from './mix.ts';

export class StepRandom implements Chance {
  // Private fields stay writable when strict mode freezes the configuration.
  #key: StreamKey = 0;
  #repeats = 0;
  #drawn = 0;

  /** Starts a step that draws from the stream `key`, which `repeats` earlier steps have had. */
  begin(key: StreamKey, repeats = 0): void {
    this.#key = key;
    this.#repeats = repeats;
    this.#drawn = 0;
  }

  /** The stream of the current step. */
  get key(): StreamKey {
    return this.#key;
  }

  get repeats(): number {
    return this.#repeats;
  }

  word(): number {
    const word = draw(this.#key, this.#drawn++) >>> 0;
    return this.#repeats === 0 ? word : mix32(word, this.#repeats) >>> 0;
  }

  below(n: number): number {
    return below(this.word(), n);
  }
}

/**
 * A clock that reports an interval around the true time, at a new random offset in each step. This
 * exposes a peer that takes either end, or the middle, for the true time.
 *
 * Not modelled: a clock that underestimates its own error.
 */
export class StepClock implements Clock {
  // Private fields stay writable when strict mode freezes the configuration.
  #earliestUs: Us = 0;
  readonly #widthUs: Us;

  /** The interval is `widthUs` wide. */
  constructor(widthUs: Us) {
    this.#widthUs = widthUs;
  }

  /** Starts a step at `nowUs` that draws from the stream `key`. */
  begin(key: StreamKey, nowUs: Us): void {
    this.#earliestUs = nowUs - between(draw(key, 0), 0, this.#widthUs);
  }

  /** Restores an earlier reading, to replay a step. */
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

/** The reading of the shared clock in one step. @internal */
export class StepTime implements SharedClock {
  // Private fields stay writable when strict mode freezes the configuration.
  #nowUs: Us = 0;
  #isRead = false;
  #isReadInStep = false;

  begin(nowUs: Us): void {
    this.#nowUs = nowUs;
    this.#isReadInStep = false;
  }

  get nowUs(): Us {
    return this.#nowUs;
  }

  /** Whether any server has read the clock in this run. */
  get isRead(): boolean {
    return this.#isRead;
  }

  get isReadInStep(): boolean {
    return this.#isReadInStep;
  }

  advanceTo(timeUs: Us): void {
    if (timeUs > this.#nowUs) this.#nowUs = timeUs;
  }

  markRead(): void {
    this.#isRead = true;
    this.#isReadInStep = true;
  }
}

/** The randomness and clock reading of a step, recorded so that it can be replayed. */
export interface Supplied {
  /** The step's random stream. */
  readonly key: StreamKey;
  /** How many earlier steps have had that stream. @internal */
  readonly repeats?: number | undefined;
  /** The step's clock reading. */
  readonly earliestUs: Us;
  /** The shared clock when the step began. @internal */
  readonly sharedUs?: Us;
}

const NOTHING: Supplied = { key: 0, repeats: 0, earliestUs: 0, sharedUs: 0 };

/** Returns the randomness and clock reading of the current step. */
export function suppliedBy({ chance, clock, sharedClock }: PeerConfig): Supplied {
  if (chance === undefined && clock === undefined) return NOTHING;
  const { key, repeats } = chance instanceof StepRandom ? chance : NOTHING;
  return { key, repeats, earliestUs: clock?.earliestUs ?? 0, sharedUs: sharedClock?.nowUs ?? 0 };
}

/** Restores the randomness and clock reading of a step, to replay it. */
export function supplyAgain(
  { chance, clock, sharedClock }: PeerConfig,
  { key, repeats, earliestUs, sharedUs = 0 }: Supplied,
): void {
  if (chance instanceof StepRandom) chance.begin(key, repeats);
  if (clock instanceof StepClock) clock.repeat(earliestUs);
  if (sharedClock instanceof StepTime) sharedClock.begin(sharedUs);
}
