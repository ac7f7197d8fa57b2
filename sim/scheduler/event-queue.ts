/**
 * The timed scheduler: a priority queue of events, earliest first. It is a binary heap in
 * struct-of-arrays form (measured: 1.2 times faster than a heap of objects at 20 pending events,
 * 1.7 times at 5,000).
 *
 * Events are ordered by time, then tie-break, then insertion. The time and the 16-bit tie-break
 * share one float64 key, exact below 2^53, so most comparisons involve a single number. The caller
 * draws the tie-break from the seed, which gives simultaneous events a random but replayable order.
 */
import type { SimEvent } from '../node/events.ts';
import type { MessageName } from '../schedule/decision.ts';
import {
  arrivalsAmong,
  findAmong,
  type Scheduler,
  type PendingMessage,
  type Reason,
} from '../world/scheduler.ts';
import { float64s, int32s } from '../../lib/typed-arrays.ts';

const TIES = 65_536;

const CAPACITY = 64;

/** Templates that a new queue copies. Building them took two thirds of its construction time. */
const NO_EVENTS: readonly null[] = Array.from({ length: CAPACITY }, () => null);
const ALL_SLOTS = Int32Array.from({ length: CAPACITY }, (_, i) => CAPACITY - 1 - i);

export class EventQueue implements Scheduler {
  readonly timed = true;
  /** Number of pending events. */
  size = 0;
  private pushed = 0;
  /**
   * Whether the last `pop` left the root empty, with `size` events below it. Most events push
   * another, which then takes the root and sinks: one pass through the heap instead of two.
   */
  private rootIsVacant = false;
  private keys = float64s(CAPACITY);
  private slots = int32s(CAPACITY);
  /** By slot. */
  private sequence = float64s(CAPACITY);
  private events: (SimEvent | null)[] = NO_EVENTS.slice();
  /** A stack of unused slots: `free[0 .. freeCount-1]`. */
  private free = int32s(CAPACITY);
  private freeCount = CAPACITY;

  constructor() {
    this.free.set(ALL_SLOTS);
  }

  /**
   * Adds an event at `event.timeUs`. `tie` orders simultaneous events: 0 to 65535, or -0.5 to go
   * first.
   */
  push(event: SimEvent, tie: number): void {
    if (this.freeCount === 0) this.grow();
    const slot = this.free[--this.freeCount]!;
    this.events[slot] = event;
    this.sequence[slot] = this.pushed++;
    const key = event.timeUs * TIES + tie;
    let i = this.size++;
    if (this.rootIsVacant) {
      this.rootIsVacant = false;
      this.sink(key, slot);
      return;
    }
    const { keys, slots } = this;
    while (i > 0) {
      const parent = (i - 1) >>> 1;
      const parentKey = keys[parent]!;
      // The new event has the highest sequence number, so on equal keys it stays below.
      if (parentKey <= key) break;
      keys[i] = parentKey;
      slots[i] = slots[parent]!;
      i = parent;
    }
    keys[i] = key;
    slots[i] = slot;
  }

  /** Removes and returns the earliest event; null if there is none. */
  pop(): SimEvent | null {
    if (this.size === 0) return null;
    if (this.rootIsVacant) this.sink(this.keys[this.size]!, this.slots[this.size]!);
    const slot = this.slots[0]!;
    const event = this.events[slot]!;
    this.events[slot] = null;
    this.free[this.freeCount++] = slot;
    this.size--;
    this.rootIsVacant = true;
    return event;
  }

  /** Sifts an event down from the vacant root of a heap of `size` slots. */
  private sink(key: number, slot: number): void {
    const { keys, slots, sequence, size } = this;
    const place = sequence[slot]!;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= size) break;
      let childKey = keys[child]!;
      const right = child + 1;
      if (right < size) {
        const rightKey = keys[right]!;
        if (
          rightKey < childKey ||
          (rightKey === childKey && sequence[slots[right]!]! < sequence[slots[child]!]!)
        ) {
          child = right;
          childKey = rightKey;
        }
      }
      if (childKey > key || (childKey === key && sequence[slots[child]!]! > place)) break;
      keys[i] = childKey;
      slots[i] = slots[child]!;
      i = child;
    }
    keys[i] = key;
    slots[i] = slot;
  }

  /** The pending events in the order in which they would be popped (a copy; for debuggers). */
  pending(): SimEvent[] {
    const copy = this.clone();
    const events: SimEvent[] = [];
    for (let event = copy.pop(); event !== null; event = copy.pop()) events.push(event);
    return events;
  }

  messages(): readonly PendingMessage[] {
    return arrivalsAmong(this.pending());
  }

  find(name: MessageName, again: boolean, kind: number): PendingMessage | Reason {
    return findAmong(this.messages(), name, again, kind);
  }

  handOver(): void {
    // This scheduler is already timed.
  }

  /** An independent copy; events are immutable and shared. */
  clone(): EventQueue {
    const copy = new EventQueue();
    copy.size = this.size;
    copy.pushed = this.pushed;
    copy.rootIsVacant = this.rootIsVacant;
    copy.keys = this.keys.slice();
    copy.slots = this.slots.slice();
    copy.sequence = this.sequence.slice();
    copy.events = this.events.slice();
    copy.free = this.free.slice();
    copy.freeCount = this.freeCount;
    return copy;
  }

  private grow(): void {
    const old = this.events.length;
    const capacity = old * 2;
    const keys = new Float64Array(capacity);
    keys.set(this.keys);
    this.keys = keys;
    const slots = new Int32Array(capacity);
    slots.set(this.slots);
    this.slots = slots;
    const sequence = new Float64Array(capacity);
    sequence.set(this.sequence);
    this.sequence = sequence;
    this.free = new Int32Array(capacity);
    for (let slot = capacity - 1; slot >= old; slot--) {
      this.events.push(null);
      this.free[this.freeCount++] = slot;
    }
  }
}
