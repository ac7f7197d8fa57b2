/**
 * How long the calls, the goroutines and the service of one incarnation take. A stored schedule holds only the seed
 * of these draws, so a change to their values or their order changes its run.
 */
import type { Chance, PeerConfig, Us } from '../../contract/index.ts';
import { below, draw } from '../../sim/random/choose.ts';
import type { GuestInput } from '../api/guest.ts';

/** A call without a reply fails after one of these times. */
const CALL_TIMEOUTS_US = [300_000, 300_000, 1_000_000, 2_500_000] as const;
/** Half of the incarnations of a run with `courseTiming` use these. The lab's network takes up to 7 s. */
const SLOW_TIMEOUTS_US = [2_500_000, 2_500_000, 4_500_000, 7_000_000] as const;

/** Each incarnation draws one of these rates (see `GuestInput`). */
const PAUSES_PER_MILLE = [0, 0, 0, 30, 400] as const;
/** With `courseTiming`, it draws one of these first. If that is not 0, its pauses may be long. */
const LONG_PAUSES_PER_MILLE = [0, 0, 100, 300] as const;

/** Each incarnation draws how often its service is late. It takes a snapshot after half as many commands. */
const LATE_PER_MILLE = [0, 100, 300, 700] as const;
/** A late service resumes at the next tick, or at one in so many messages. */
const MESSAGES_PER_RESUME = 4;

/** Raft needs timely servers for progress, so the delays of `courseTiming` end at this time of an incarnation. */
const DELAYS_END_US: Us = 20_000_000;

/** No step makes so many other draws, which therefore stay as they are. */
const OVERTAKING_DRAW = 1 << 30;

export class Timing {
  readonly pausesPerMille: number;
  /** Until this time on the guest's clock, a pause may last for several inputs. */
  readonly longPausesUntilUs: Us = 0;
  private readonly timeoutsUs: readonly Us[] = CALL_TIMEOUTS_US;
  private latePerMille = 0;
  /** What the service does once it resumes. */
  private readonly late: GuestInput[] = [];
  /** A service that was always late would never work off a backlog. */
  private isCatchingUp = false;
  private readonly timings: PeerConfig['courseTiming'];
  /** The service has a random stream of its own in each step, so that a run without its delays keeps the other draws. */
  private key = 0;
  private drawn = 0;

  /** Draws from `config.chance`. */
  constructor({ chance, courseTiming }: PeerConfig) {
    this.timings = courseTiming;
    const longPauses = courseTiming === undefined ? 0 : pick(chance!, LONG_PAUSES_PER_MILLE);
    this.pausesPerMille = longPauses > 0 ? longPauses : pick(chance!, PAUSES_PER_MILLE);
    if (courseTiming === undefined) return;
    this.latePerMille = pick(chance!, LATE_PER_MILLE);
    this.timeoutsUs = pick(chance!, [CALL_TIMEOUTS_US, SLOW_TIMEOUTS_US]);
    this.key = chance!.word();
    if (courseTiming.includes('long-pauses') && longPauses > 0)
      this.longPausesUntilUs = DELAYS_END_US;
  }

  /** Returns the time after which a new call fails. */
  timeoutUs(chance: Chance): Us {
    return pick(chance, this.timeoutsUs);
  }

  /** Begins a step for an input of this type, and returns what the service had put off and does now. */
  beginStep(chance: Chance, type: string, nowUs: Us): readonly GuestInput[] {
    if (this.timings === undefined) return [];
    [this.key, this.drawn] = [chance.word(), 0];
    if (nowUs >= DELAYS_END_US) this.latePerMille = 0;
    const isDue = type === 'timer' || (type === 'message' && this.below(MESSAGES_PER_RESUME) === 0);
    const resumed = isDue ? this.late.splice(0) : [];
    this.isCatchingUp = resumed.length > 0 && this.below(2) === 0;
    return resumed;
  }

  /** Returns whether the service puts off `input`, which a later {@link beginStep} then returns. */
  putsOff(input: GuestInput): boolean {
    const isLate = this.happens(this.latePerMille) && this.timings!.includes('late-service');
    if (isLate) this.late.push(input);
    return isLate;
  }

  /** Whether the service takes a snapshot before it reads the next message. */
  takesSnapshot(): boolean {
    return this.happens(this.latePerMille / 2) && this.timings!.includes('inline-snapshots');
  }

  /** Whether a call of `Snapshot` may pause like any other. */
  get pausesInSnapshot(): boolean {
    return this.timings?.includes('racing-snapshots') === true;
  }

  /** Whether the service takes a snapshot while the last one is on its way to a follower. */
  overtakesSnapshot(): boolean {
    return this.pausesInSnapshot && draw(this.key | 0, OVERTAKING_DRAW) % 2 === 0;
  }

  private happens(perMille: number): boolean {
    return perMille > 0 && !this.isCatchingUp && this.below(1000) < perMille;
  }

  private below(n: number): number {
    return below(draw(this.key | 0, this.drawn++), n);
  }
}

function pick<T>(chance: Chance, values: readonly T[]): T {
  return values[chance.below(values.length)]!;
}
