/**
 * The wall clock of an application's server, which is the clock that all servers share.
 *
 * A server's monotonic clock advances only with its ticks, so that a walk decides which server times
 * out. The wall clock is ahead of it by an offset that never shrinks. A timer can therefore be late by
 * the wall clock, but never early.
 */
import type { SharedClock } from '../../contract/peer.ts';

/** The Unix time at which a run begins. It is the sum of SimEpoch and SimNow in guest/runtime/sim.go. */
const EPOCH_MS = 1_700_000_001_000;

/** Returns what `time.Now().UnixMilli()` shows after `elapsedUs` of the application's time. */
export function wallClockMs(elapsedUs: number): number {
  return EPOCH_MS + Math.floor(elapsedUs / 1000);
}

/** The methods of this clock take and return microseconds of the application's time. */
export class WallClock {
  private readonly scale: number;
  private offsetUs = 0;
  /** The latest known reading of the monotonic clock. */
  private monotonicUs = 0;

  /** `scale` is the application's time that passes in one unit of the shared clock's. */
  constructor(scale: number) {
    this.scale = scale;
  }

  /** Returns the offset for code that runs from `monotonicUs` on. */
  begin(shared: SharedClock, monotonicUs: number): number {
    // Libraries read the clock all the time, so a reading by the application cannot be told apart.
    shared.markRead();
    const behindUs = shared.nowUs * this.scale - Math.max(this.monotonicUs, monotonicUs);
    return (this.offsetUs = Math.max(this.offsetUs, Math.ceil(behindUs)));
  }

  /** Moves the shared clock past all that the server has read up to `monotonicUs`. */
  end(shared: SharedClock, monotonicUs: number): void {
    this.monotonicUs = Math.max(this.monotonicUs, monotonicUs);
    // The guest adds less than a microsecond to tell servers apart.
    shared.advanceTo(Math.ceil((this.offsetUs + monotonicUs + 1) / this.scale));
  }
}
