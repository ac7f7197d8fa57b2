/**
 * Searches for a linearization: an order of the operations in which the model gives the recorded
 * outputs. This is the algorithm of Wing and Gong (1993) with the memoisation of Lowe (2017). The
 * search can be paused and resumed.
 *
 * Read-only operations are linearized greedily, as soon as their output matches the state. That is
 * safe, because they cannot affect any other operation.
 */
import { textOf, type Model, type Operation } from './model/operation.ts';

export class Search {
  private readonly timeline: Timeline;
  private readonly states: States;
  private readonly visited: Visited;
  /** Whether an operation may change the state. */
  private readonly changes: readonly boolean[];
  /** The operations linearized so far, and the state before each. */
  private readonly order: number[] = [];
  private readonly before: number[] = [];
  private state = INITIAL;
  private event: number;

  /** `operations` are those of one partition, in order of invocation. */
  constructor(model: Model, operations: readonly Operation[]) {
    this.timeline = new Timeline(operations);
    this.states = new States(model, operations);
    this.visited = new Visited(operations.length);
    this.changes = operations.map(({ input, output }) => model.changes?.(input, output) ?? true);
    this.takeReads();
    this.event = this.timeline.first;
  }

  /** The number of visited search states that are kept in memory. */
  get visitedCount(): number {
    return this.visited.size;
  }

  /** The approximate memory used for model states, in bytes. */
  get stateBytes(): number {
    return this.states.bytes;
  }

  /** Runs at most `steps` steps. Returns whether a linearization exists, or null if undecided. */
  advance(steps: number): boolean | null {
    const { timeline } = this;
    for (let left = steps; left > 0; left--) {
      if (timeline.isEmpty) return true;
      // A response ends the candidates: its operation must be linearized before any later one.
      if (!timeline.isEnd(this.event)) this.tryNext(timeline.operation[this.event]!);
      else if (!this.undo()) return false;
    }
    return timeline.isEmpty ? true : null;
  }

  private tryNext(operation: number): void {
    const { timeline, visited } = this;
    const next = this.changes[operation] ? this.states.after(this.state, operation) : -1;
    if (next !== IMPOSSIBLE) {
      visited.add(operation);
      const isNew = visited.enter(next);
      visited.remove(operation);
      if (isNew) {
        this.take(operation, next);
        this.takeReads();
        this.event = timeline.first;
        return;
      }
    }
    this.event = timeline.after(this.event);
  }

  private take(operation: number, next: number): void {
    this.order.push(operation);
    this.before.push(this.state);
    this.state = next;
    this.visited.add(operation);
    this.timeline.take(operation);
  }

  /** Linearizes every read-only operation that matches the state. Each may unblock further ones. */
  private takeReads(): void {
    const { timeline, states, changes } = this;
    for (let event = timeline.first; event !== 0 && !timeline.isEnd(event);) {
      const operation = timeline.operation[event]!;
      event = timeline.after(event);
      if (changes[operation]) continue;
      if (states.after(this.state, operation) === IMPOSSIBLE) continue;
      const isNext = timeline.isEnd(event) && timeline.operation[event] === operation;
      this.take(operation, this.state);
      if (isNext) event = timeline.first;
    }
  }

  /** Backtracks over the last write and the reads after it. Returns false if there is none. */
  private undo(): boolean {
    const { timeline, visited } = this;
    for (;;) {
      const operation = this.order.pop();
      if (operation === undefined) return false;
      this.state = this.before.pop()!;
      visited.remove(operation);
      timeline.putBack(operation);
      if (!this.changes[operation]) continue;
      this.event = timeline.after(timeline.beginOf(operation));
      return true;
    }
  }
}

/** The sentinel before the first event. */
const HEAD = 0;

/**
 * Invocations and responses in time order, as a doubly linked list (the entry list of Wing and
 * Gong). An operation can be removed and restored in constant time.
 */
class Timeline {
  /** Events are numbered from 1. */
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  /** The operation that an event belongs to. */
  readonly operation: Int32Array;
  /** The invocation and response event of each operation. */
  private readonly begins: Int32Array;
  private readonly ends: Int32Array;

  constructor(operations: readonly Operation[]) {
    const events = operations.flatMap(({ began, ended }, i) => [
      { at: began, of: i, isEnd: false },
      { at: ended, of: i, isEnd: true },
    ]);
    // Operations that never completed end last, in any order.
    events.sort((a, b) => (a.at === b.at ? a.of - b.of : a.at - b.at));
    const size = events.length + 1;
    this.operation = new Int32Array(size);
    this.begins = new Int32Array(operations.length);
    this.ends = new Int32Array(operations.length);
    events.forEach(({ of, isEnd }, i) => {
      this.operation[i + 1] = of;
      (isEnd ? this.ends : this.begins)[of] = i + 1;
    });
    this.next = Int32Array.from({ length: size }, (_, i) => (i + 1) % size);
    this.previous = Int32Array.from({ length: size }, (_, i) => i - 1);
  }

  get isEmpty(): boolean {
    return this.next[HEAD] === HEAD;
  }

  get first(): number {
    return this.next[HEAD]!;
  }

  after(event: number): number {
    return this.next[event]!;
  }

  isEnd(event: number): boolean {
    return this.ends[this.operation[event]!] === event;
  }

  beginOf(operation: number): number {
    return this.begins[operation]!;
  }

  take(operation: number): void {
    this.unlink(this.begins[operation]!);
    this.unlink(this.ends[operation]!);
  }

  /** Restores an operation, which must be the one removed last. */
  putBack(operation: number): void {
    this.link(this.ends[operation]!);
    this.link(this.begins[operation]!);
  }

  private unlink(event: number): void {
    const { next, previous } = this;
    next[previous[event]!] = next[event]!;
    if (next[event] !== HEAD) previous[next[event]!] = previous[event]!;
  }

  private link(event: number): void {
    const { next, previous } = this;
    next[previous[event]!] = event;
    if (next[event] !== HEAD) previous[next[event]!] = event;
  }
}

/** The result of a transition whose output differs from the recorded one. */
const IMPOSSIBLE = -1;

/** The number of the initial state. */
const INITIAL = 0;

/** Estimated sizes of a cached transition, and of a state excluding its text. */
const TRANSITION_BYTES = 50;
const STATE_BYTES = 150;

/** Numbers the model's states and caches the transitions between them. */
class States {
  /** The estimated memory use, in bytes. */
  bytes = 0;
  private readonly model: Model;
  private readonly operations: readonly Operation[];
  private readonly numbers = new Map<string, number>();
  private readonly states: unknown[] = [];
  /** The next state, keyed by state and operation. */
  private readonly known = new Map<number, number>();

  constructor(model: Model, operations: readonly Operation[]) {
    this.model = model;
    this.operations = operations;
    this.numberOf(model.initial);
  }

  /** Returns the state after an operation, or IMPOSSIBLE if its output does not match. */
  after(state: number, operation: number): number {
    const key = state * this.operations.length + operation;
    let next = this.known.get(key);
    if (next === undefined) {
      next = this.compute(state, operation);
      this.known.set(key, next);
      this.bytes += TRANSITION_BYTES;
    }
    return next;
  }

  private compute(state: number, operation: number): number {
    const { input, output } = this.operations[operation]!;
    const [next, answer] = this.model.apply(this.states[state], input);
    const isRight = output === undefined || answer === output || textOf(answer) === textOf(output);
    return isRight ? this.numberOf(next) : IMPOSSIBLE;
  }

  private numberOf(state: unknown): number {
    const text = textOf(state);
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.states.push(state) - 1;
      this.numbers.set(text, number);
      this.bytes += STATE_BYTES + 2 * text.length;
    }
    return number;
  }
}

// The offsets of the fields of a record in `Visited`.
const NEXT = 0;
const HASH = 1;
const STATE = 2;
/** The index of the first stored word. All operations before it are linearized. */
const FROM = 3;
const LENGTH = 4;
const WORDS = 5;

/**
 * A hash set of visited search states, each a bit set of linearized operations plus a model state.
 *
 * Operations are numbered by invocation, so the bit set is a long run of ones followed by a few
 * mixed words, and only those words are stored. There may be millions of records, so they are
 * packed into one array, each as five header fields followed by its words.
 */
class Visited {
  /** The number of records. */
  size = 0;
  private readonly done: Uint32Array;
  /** The first word that has a clear bit, and the last word that has a set bit. */
  private low = 0;
  private high = 0;
  /** An order-independent hash of the linearized operations. */
  private hash = 0;
  private records = new Int32Array(1_024);
  /** The offset of the next record. Offset 0 means no record. */
  private end = 1;
  /** The hash buckets: the offset of the newest record in each chain. */
  private buckets = new Int32Array(256);

  constructor(operations: number) {
    this.done = new Uint32Array((operations >>> 5) + 1);
  }

  add(operation: number): void {
    const { done } = this;
    const word = operation >>> 5;
    done[word]! |= 1 << (operation & 31);
    this.hash ^= spread(operation);
    if (word > this.high) this.high = word;
    while (done[this.low] === 0xffffffff) this.low++;
  }

  remove(operation: number): void {
    const word = operation >>> 5;
    this.done[word]! &= ~(1 << (operation & 31));
    this.hash ^= spread(operation);
    if (word < this.low) this.low = word;
    while (this.high > this.low && this.done[this.high] === 0) this.high--;
  }

  /** Records the current operations with `state`. Returns whether this is their first visit. */
  enter(state: number): boolean {
    const hash = this.hash ^ spread(~state);
    const { records: places } = this;
    let record = this.buckets[hash & (this.buckets.length - 1)];
    while (record !== 0) {
      if (
        places[record! + HASH] === hash &&
        places[record! + STATE] === state &&
        this.isAt(record!)
      ) {
        return false;
      }
      record = places[record! + NEXT]!;
    }
    this.keep(hash, state);
    return true;
  }

  private isAt(record: number): boolean {
    const { done, low, records: places } = this;
    const length = this.wordCount();
    if (places[record + FROM] !== low || places[record + LENGTH] !== length) return false;
    for (let i = 0; i < length; i++) {
      if (places[record + WORDS + i] !== (done[low + i]! | 0)) return false;
    }
    return true;
  }

  private wordCount(): number {
    return Math.max(this.high - this.low, 0) + 1;
  }

  private keep(hash: number, state: number): void {
    const length = this.wordCount();
    const record = this.end;
    this.end += WORDS + length;
    if (this.end > this.records.length) this.records = grown(this.records, this.end);
    if (++this.size > 2 * this.buckets.length) this.rehash();
    const { records: places, buckets: newest, done, low } = this;
    places[record + HASH] = hash;
    places[record + STATE] = state;
    places[record + FROM] = low;
    places[record + LENGTH] = length;
    for (let i = 0; i < length; i++) places[record + WORDS + i] = done[low + i]!;
    this.enlist(newest, record);
  }

  private enlist(newest: Int32Array, record: number): void {
    const { records: places } = this;
    const slot = places[record + HASH]! & (newest.length - 1);
    places[record + NEXT] = newest[slot]!;
    newest[slot] = record;
  }

  /** Rehashes into more buckets. The record that is being added is not linked yet. */
  private rehash(): void {
    const newest = new Int32Array(8 * this.buckets.length);
    for (const first of this.buckets) {
      for (let record = first; record !== 0;) {
        const next = this.records[record + NEXT];
        this.enlist(newest, record);
        record = next!;
      }
    }
    this.buckets = newest;
  }
}

function grown(numbers: Int32Array, least: number): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(Math.max(2 * numbers.length, least));
  larger.set(numbers);
  return larger;
}

/** Mixes the bits of a value (after the finaliser of MurmurHash3). */
function spread(value: number): number {
  let h = Math.imul(value ^ 0x9e3779b9, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
