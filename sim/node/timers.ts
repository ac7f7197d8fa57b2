/**
 * The timers of one node. A timer is a *deadline*: setting it again only moves the deadline, and the one event that waits
 * in the queue is put back when it comes up early. Followers reset their election timer on each heartbeat, so this
 * spares two queue operations and one stale event a message (measured: 3 times faster than cancel-and-push).
 */
import { plainMeaning, type TimerMeaning, type Us } from '../../contract/index.ts';
import { draw, type StreamKey } from '../random/choose.ts';
import { hashName, mix32 } from '../random/mix.ts';

const IDLE = -1;

/** Before every other event of the same instant, and behind all of the one before: exact for the first 19 hours of a run. */
const FIRST = -0.5;

/** What is known of a lease besides its deadline, for runs in which no clock says when it is over. */
export interface Lease {
  readonly slot: number;
  /** The longest that it may last. */
  readonly maxUs: Us;
  /** Timers that were set since and last longer, here or elsewhere: `2 election`. When one of them fires, this is over. */
  readonly outlastedBy: readonly string[];
  /** Whether its time has passed. */
  readonly isOver: boolean;
}

type MeaningOf = (timer: string) => TimerMeaning | null;

export class Timers {
  readonly names: string[] = [];
  /** What each is for. By slot. */
  readonly meanings: (TimerMeaning | null)[] = [];
  private readonly key: StreamKey;
  private readonly keys: StreamKey[] = [];
  /** The place of each among events at the same instant. By slot. */
  private readonly ties: number[] = [];
  /** When the timer is due; IDLE if it is not running. By slot. */
  private deadlines: number[] = [];
  /** When the earliest queued event for it comes up; IDLE if none is queued. By slot. */
  private queuedAt: number[] = [];
  /** How often a delay was drawn for it; names the next draw. By slot. Counted over all incarnations, or a restart would repeat draws. */
  private settings: number[] = [];
  /** How often it was set, also to a delay without a choice. By slot, over all incarnations. */
  private times: number[] = [];
  /** The longest delay that the peer asked for when it set the timer last. By slot. */
  private spans: number[] = [];

  /** Of each timer that is a lease, as it was set last; kept by sim/scheduler/leases.ts. */
  leases: readonly Lease[] = [];

  private readonly askMeaning: MeaningOf;

  /** `key` is the stream of this node's timers; `askMeaning` is asked once for each name. */
  constructor(key: StreamKey, askMeaning: MeaningOf = plainMeaning) {
    this.key = key;
    this.askMeaning = askMeaning;
  }

  /** The slot of the timer `name`, made on first use. */
  slot(name: string): number {
    const { names } = this;
    for (let i = 0; i < names.length; i++) if (names[i] === name) return i;
    names.push(name);
    this.meanings.push(this.askMeaning(name));
    const key = mix32(this.key, hashName(name));
    this.keys.push(key);
    this.ties.push(this.isLease(names.length - 1) ? FIRST : key & 0xffff);
    this.deadlines.push(IDLE);
    this.queuedAt.push(IDLE);
    this.settings.push(0);
    this.times.push(0);
    this.spans.push(0);
    return names.length - 1;
  }

  /** What the timer `name` is for; null: that is not known, or it was never set. */
  meaningOf(name: string): TimerMeaning | null {
    return this.meanings[this.names.indexOf(name)] ?? null;
  }

  /** How often the timer `name` has been set so far, over all incarnations. */
  timesSet(name: string): number {
    return this.times[this.names.indexOf(name)] ?? 0;
  }

  /** Whether the timer `name` fires before any time passes: it ends an instant, or a lease that is over. */
  isImminent(name: string): boolean {
    return this.meaningOf(name) === 'flush' || this.isOver(this.names.indexOf(name));
  }

  /** The name of a timer that runs and is for this; undefined: none does. */
  running(meaning: TimerMeaning): string | undefined {
    return this.names.find((_, slot) => this.meanings[slot] === meaning && this.isRunning(slot));
  }

  /** The word that decides the next setting of this timer. */
  nextDraw(slot: number): number {
    return draw(this.keys[slot]!, this.settings[slot]!++);
  }

  /**
   * The place of this timer among events at the same instant: the same for all settings of a timer. A lease that is over
   * comes first, as a server reads its clock before it does anything.
   */
  tie(slot: number): number {
    return this.ties[slot]!;
  }

  isLease(slot: number): boolean {
    return this.meanings[slot] === 'lease';
  }

  /** Whether it is a lease whose time has passed, and has yet to fire. */
  isOver(slot: number): boolean {
    if (this.leases.length === 0 || !this.isRunning(slot)) return false;
    return this.leases.some((lease) => lease.slot === slot && lease.isOver);
  }

  /** Notes that it is set, and the longest delay asked for, for {@link overdue}. */
  note(slot: number, maxUs: Us): void {
    this.times[slot]!++;
    this.spans[slot] = maxUs;
  }

  /** Whether the peer wants it to run out in the very instant in which it set it, when all else of that instant is done. */
  isPrompt(slot: number): boolean {
    return this.spans[slot] === 0;
  }

  /** The instant by which a running timer must be due on a true clock; undefined if it is due by then, or not running. */
  overdue(slot: number, nowUs: Us): Us | undefined {
    const latest = nowUs + this.spans[slot]!;
    return this.deadlines[slot]! > latest ? latest : undefined;
  }

  /** Moves the deadline. True if the caller must queue an event for it, because none comes up soon enough. */
  set(slot: number, deadlineUs: Us): boolean {
    this.deadlines[slot] = deadlineUs;
    const queued = this.queuedAt[slot]!;
    if (queued !== IDLE && queued <= deadlineUs) return false;
    this.queuedAt[slot] = deadlineUs;
    return true;
  }

  /** A running timer comes due at `atUs`, for which the caller queues an event. */
  makeDue(slot: number, atUs: Us): void {
    this.deadlines[slot] = atUs;
    this.queuedAt[slot] = atUs;
  }

  /**
   * Whatever was queued for the timer is gone: returns for when to queue an event, `nowUs` at the earliest; undefined if it
   * is not running.
   */
  requeue(slot: number, nowUs: Us): Us | undefined {
    const deadline = this.deadline(slot);
    const atUs = deadline === undefined ? undefined : Math.max(nowUs, deadline);
    this.queuedAt[slot] = atUs ?? IDLE;
    return atUs;
  }

  cancel(slot: number): void {
    this.deadlines[slot] = IDLE;
  }

  /** Stops all timers, as a crash does. Queued events carry the dead incarnation and are ignored. */
  cancelAll(): void {
    this.deadlines.fill(IDLE);
    this.queuedAt.fill(IDLE);
    this.leases = [];
  }

  isRunning(slot: number): boolean {
    return this.deadlines[slot] !== IDLE;
  }

  /** The instant at which the timer is due, or undefined. */
  deadline(slot: number): Us | undefined {
    const deadline = this.deadlines[slot];
    return deadline === undefined || deadline === IDLE ? undefined : deadline;
  }

  /**
   * A queued event came up at `nowUs`. Returns 0 if the timer is due (it is stopped by this), a later instant if the
   * event must be queued again for then, or -1 if the event is out of date.
   */
  expire(slot: number, nowUs: Us): number {
    if (this.queuedAt[slot] !== nowUs) return -1;
    const deadline = this.deadlines[slot]!;
    if (deadline > nowUs) {
      this.queuedAt[slot] = deadline;
      return deadline;
    }
    this.queuedAt[slot] = IDLE;
    if (deadline === IDLE) return -1;
    this.deadlines[slot] = IDLE;
    return 0;
  }

  /** An event that came up at `fromUs` while its node was paused is put off to `toUs`; false if it was out of date. */
  postpone(slot: number, fromUs: Us, toUs: Us): boolean {
    if (this.queuedAt[slot] !== fromUs) return false;
    this.queuedAt[slot] = toUs;
    return true;
  }

  clone(): Timers {
    const copy = new Timers(this.key, this.askMeaning);
    copy.names.push(...this.names);
    copy.meanings.push(...this.meanings);
    copy.keys.push(...this.keys);
    copy.ties.push(...this.ties);
    copy.deadlines = this.deadlines.slice();
    copy.queuedAt = this.queuedAt.slice();
    copy.settings = this.settings.slice();
    copy.times = this.times.slice();
    copy.spans = this.spans.slice();
    copy.leases = this.leases;
    return copy;
  }
}
