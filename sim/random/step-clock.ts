/**
 * Time for peers that ask for it (`needs` in the contract): an interval that contains the true time, drawn anew for each
 * step from the name of what the step handles. So a peer that takes either end, or the middle, for the time is found out.
 *
 * Not modelled: a clock that is wrong about its own error.
 */
import type { Clock, Us } from '../../contract/index.ts';
import { between, draw, type StreamKey } from './choose.ts';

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
