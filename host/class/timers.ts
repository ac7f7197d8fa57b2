/**
 * Maps the timers of a class, which has any number, to the simulator's few named ones. Timers that
 * share a name wait in a queue, and only the earliest runs in the simulator.
 *
 * A walk may pick any running timer as its next event, and the clock then first jumps ahead to the time at
 * which that timer is due. The timeout of the runtime's `call` may fire after a timer that was due later.
 * As in Node, messages and finished I/O may be handled before a callback of `setImmediate`. While a server
 * starts, those callbacks run at once.
 */
import type { Effect } from '../../contract/index.ts';
import type { TimerKind } from '../realm/event-loop.ts';

export interface Timer {
  readonly id: number;
  readonly ms: number;
  readonly kind: TimerKind;
  /** Counts the settings of the server's timers. */
  readonly order: number;
  /** The deadline, by {@link Timers.nowMs}. */
  readonly atMs: number;
  /** The deadline on the shared clock. */
  readonly dueUs: number;
  /** The source text of its callback, where that is of use. */
  readonly site: string;
  /** Null until it is named. */
  queue: Queue | null;
}

interface Queue {
  readonly name: string;
  /** By deadline. */
  readonly timers: Timer[];
  /** The deadline by which `timers` is known to be sorted. The first read of the clock changes it. */
  sortedBy: Deadline;
  /** The timer that runs in the simulator. */
  running: Timer | null;
}

type Deadline = 'atMs' | 'dueUs';

/** Its timers are due at the end of the current instant. */
export const FLUSH = 'flush';

/** The timers of one server. */
export class Timers {
  /** The deadline of the last timer that fired. */
  nowMs = 0;
  /**
   * Whether the server has read the shared clock. From then on its timers follow that clock. Until then
   * they follow `nowMs`, so the runs of a class that never reads it do not depend on it.
   */
  isClockRead = false;
  settings = 0;
  readonly byId = new Map<number, Timer>();
  readonly queues = new Map<string, Queue>();
  /** The queues whose earliest timer may have changed. */
  private readonly changed: Queue[] = [];

  /** Starts or restarts a timer. It does not run before it is named. */
  add(id: number, ms: number, kind: TimerKind, site: string, dueUs: number): Timer {
    this.remove(id);
    const order = this.settings++;
    const timer = { id, ms, kind, order, atMs: this.nowMs + ms, dueUs, site, queue: null };
    this.byId.set(id, timer);
    return timer;
  }

  remove(id: number): void {
    const timer = this.byId.get(id);
    if (timer === undefined) return;
    this.byId.delete(id);
    const { queue } = timer;
    if (queue === null) return;
    queue.timers.splice(queue.timers.indexOf(timer), 1);
    this.changed.push(queue);
  }

  /** Gives a timer the first of `names` that is free, or else the last. */
  name(timer: Timer, names: readonly string[]): void {
    let queue: Queue | undefined;
    for (const name of names) {
      queue = this.queues.get(name);
      if (queue === undefined)
        this.queues.set(name, (queue = { name, timers: [], sortedBy: 'atMs', running: null }));
      if (queue.timers.length === 0) break;
    }
    const waiting = queue!.timers;
    const place = placeIn(queue!, timer, this.isClockRead ? 'dueUs' : 'atMs');
    if (place === waiting.length) waiting.push(timer);
    else waiting.splice(place, 0, timer);
    timer.queue = queue!;
    this.changed.push(queue!);
  }

  /** Returns the timer that has fired under this name. */
  expire(name: string): Timer | null {
    const queue = this.queues.get(name);
    const timer = queue?.running ?? null;
    if (timer === null) return null;
    queue!.running = null;
    this.changed.push(queue!);
    return timer;
  }

  /** Adds the effects that bring the simulator's timers up to date. The shared clock reads `nowUs`. */
  arm(usPerMs: number, nowUs: number, effects: Effect<never>[]): void {
    const { changed, nowMs } = this;
    if (changed.length === 0) return;
    for (const queue of changed) {
      const { name: timer } = queue;
      const first = queue.timers.length === 0 ? null : queue.timers[0]!;
      if (first === queue.running) continue;
      queue.running = first;
      if (first === null) effects.push({ type: 'cancelTimer', timer });
      else {
        const leftUs = this.isClockRead ? first.dueUs - nowUs : (first.atMs - nowMs) * usPerMs;
        const us = timer === FLUSH ? 0 : Math.max(1, Math.round(leftUs));
        effects.push({ type: 'setTimer', timer, minUs: us, maxUs: us });
      }
    }
    changed.length = 0;
  }
}

/**
 * Returns the place after the last timer that is not due later than `timer`. A queue can hold
 * thousands, such as the timeouts of requests in a walk, so it is bisected if it is sorted.
 */
function placeIn(queue: Queue, timer: Timer, deadline: Deadline): number {
  const { timers } = queue;
  const isLater = (place: number, than = timer): boolean =>
    timers[place]![deadline] > than[deadline];
  if (queue.sortedBy !== deadline && timers.some((each, at) => at > 0 && isLater(at - 1, each)))
    return timers.findLastIndex((_, at) => !isLater(at)) + 1;
  queue.sortedBy = deadline;
  let low = 0;
  let high = timers.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isLater(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
