/** Stops runaway runs: too many events, virtual time that stands still, or a growing queue. */
import type { Us } from '../../contract/peer.ts';
import type { LimitConfig } from '../schedule/config.ts';

/** More pending events and messages than this indicate a storm that would exhaust memory. */
const MAX_PENDING = 200_000;

/** Why a run has no verdict. */
export interface LimitReached {
  /**
   * The code is `stale` if a saved schedule, or a property's runs, did not reach what they should test. It is
   * `inferred-log` if a check has failed on a class's log or commit index, which was inferred and is in doubt.
   */
  readonly code: 'events' | 'zeno' | 'pending' | 'stale' | 'inferred-log';
  readonly message: string;
}

export class RunLimits {
  reached: LimitReached | null = null;
  private readonly config: LimitConfig;
  private instantUs: Us = -1;
  private instantEvents = 0;

  constructor(config: LimitConfig) {
    this.config = config;
  }

  /** Checks the limits after the `count`-th event, with `pending` events and messages waiting. */
  note(timeUs: Us, count: number, pending: number): void {
    const { maxEventsPerInstant, maxEvents } = this.config;
    if (timeUs !== this.instantUs) {
      this.instantUs = timeUs;
      this.instantEvents = 1;
    } else if (++this.instantEvents > maxEventsPerInstant) {
      const message = `more than ${maxEventsPerInstant} events at ${timeUs} us: virtual time stands still`;
      this.reached = { code: 'zeno', message };
    }
    if (pending > MAX_PENDING) {
      const message = `more than ${MAX_PENDING} events and messages are pending`;
      this.reached = { code: 'pending', message };
    }
    if (count >= maxEvents) {
      this.reached = { code: 'events', message: `${maxEvents} events, and not at its end` };
    }
  }

  clone(): RunLimits {
    return Object.assign(new RunLimits(this.config), this);
  }
}
