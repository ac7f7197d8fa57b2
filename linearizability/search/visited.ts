/**
 * The visited search states. Each is a model state and a set of linearized operations.
 *
 * The completed operations of that set are stored in space proportional to the concurrency, not to
 * the length of the history. Take the earliest response that is not linearized. Every operation
 * that ends before it is in the set, and every one that begins after it is not. That leaves at most
 * one operation in doubt per slot (see `Timeline.slots`), which the parity of the slot settles.
 *
 * The pending operations of the set are a linked list through the records that added them. A state
 * counts as visited if an equal one has used only a subset of its pending operations, because that
 * one has every continuation that this one has.
 */

// There may be millions of records, so they are packed into one array. These are their fields.
const NEXT = 0;
const HASH = 1;
const STATE = 2;
const RESPONSE = 3;
/** The pending operation that led to this record, or -1. */
const PENDING = 4;
/** The last record before this one on its path that has a pending operation, or 0. */
const EARLIER = 5;
const PARITIES = 6;

/** In `takenAt`: linearized, but not the pending operation of a record. */
const TAKEN = -1;

export class Visited {
  /** The number of records. */
  size = 0;
  private readonly slots: Int32Array;
  /** One bit per slot: whether an odd number of its operations is linearized. */
  private readonly parities: Int32Array;
  /** For each operation: 0 unless it is linearized, and then TAKEN or the record that it led to. */
  private readonly takenAt: Int32Array;
  /** The last record on the current path that has a pending operation, or 0. */
  private lastPending = 0;
  /** An order-independent hash of the completed operations that are linearized. */
  private hash = 0;
  private records = new Int32Array(64);
  /** The offset of the next record. Offset 0 means no record. */
  private end = 1;
  /** The hash buckets: the offset of the newest record in each chain. */
  private buckets = new Int32Array(16);
  private work = 0;

  constructor(slots: Int32Array, slotCount: number) {
    this.slots = slots;
    this.parities = new Int32Array((slotCount + 31) >>> 5);
    this.takenAt = new Int32Array(slots.length);
  }

  get bytes(): number {
    return this.records.byteLength + this.buckets.byteLength;
  }

  /** Returns the number of records and words examined since the last call. */
  takeWork(): number {
    const { work } = this;
    this.work = 0;
    return work;
  }

  has(operation: number): boolean {
    return this.takenAt[operation] !== 0;
  }

  add(operation: number): void {
    this.takenAt[operation] = TAKEN;
    this.toggle(operation);
  }

  /** Removes the operation that was added last. */
  remove(operation: number): void {
    const record = this.takenAt[operation]!;
    if (record !== TAKEN) this.lastPending = this.records[record + EARLIER]!;
    this.takenAt[operation] = 0;
    this.toggle(operation);
  }

  private toggle(operation: number): void {
    const slot = this.slots[operation]!;
    if (slot < 0) return;
    this.parities[slot >>> 5]! ^= 1 << (slot & 31);
    this.hash ^= spread(operation);
  }

  /**
   * Records the current operations with `state`, and returns whether this is their first visit.
   * `response` is the remaining operation that ends first. `pending` is the operation added last if
   * it is pending, and otherwise -1.
   */
  enter(state: number, response: number, pending: number): boolean {
    const hash = this.hash ^ spread(~state);
    const { records, buckets } = this;
    for (let at = buckets[hash & (buckets.length - 1)]!; at !== 0; at = records[at + NEXT]!) {
      this.work++;
      if (records[at + HASH] !== hash || records[at + STATE] !== state) continue;
      if (records[at + RESPONSE] === response && this.subsumes(at)) return false;
    }
    this.insert(hash, state, response, pending);
    return true;
  }

  private subsumes(record: number): boolean {
    const { records, parities, takenAt } = this;
    for (let i = 0; i < parities.length; i++) {
      if (records[record + PARITIES + i] !== parities[i]) return false;
    }
    for (let at = record; at !== 0; at = records[at + EARLIER]!) {
      this.work++;
      const pending = records[at + PENDING]!;
      if (pending < 0) continue;
      if (takenAt[pending] === 0) return false;
      // The rest of the list is on the current path.
      if (takenAt[pending] === at) break;
    }
    return true;
  }

  private insert(hash: number, state: number, response: number, pending: number): void {
    const { parities } = this;
    if (++this.size > 2 * this.buckets.length) this.rehash();
    const record = this.end;
    this.end += PARITIES + parities.length;
    if (this.end > this.records.length) {
      const larger = new Int32Array(Math.max(2 * this.records.length, this.end));
      larger.set(this.records);
      this.records = larger;
    }
    const { records } = this;
    records[record + HASH] = hash;
    records[record + STATE] = state;
    records[record + RESPONSE] = response;
    records[record + PENDING] = pending;
    records[record + EARLIER] = this.lastPending;
    for (let i = 0; i < parities.length; i++) records[record + PARITIES + i] = parities[i]!;
    this.work += parities.length;
    this.link(record);
    if (pending < 0) return;
    this.takenAt[pending] = record;
    this.lastPending = record;
  }

  private link(record: number): void {
    const { records, buckets } = this;
    const bucket = records[record + HASH]! & (buckets.length - 1);
    records[record + NEXT] = buckets[bucket]!;
    buckets[bucket] = record;
  }

  private rehash(): void {
    this.buckets = new Int32Array(8 * this.buckets.length);
    const length = PARITIES + this.parities.length;
    for (let record = 1; record < this.end; record += length) this.link(record);
  }
}

/** Mixes the bits of a value (after the finaliser of MurmurHash3). */
function spread(value: number): number {
  let h = Math.imul(value ^ 0x9e3779b9, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
