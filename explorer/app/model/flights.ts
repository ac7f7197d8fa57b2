/**
 * An index of the messages in flight during a range of events.
 *
 * It is a binary tree over the messages in send order, in which each node holds the latest arrival
 * below it. `within` takes O(found * log n).
 */
import type { MessageData } from '../../data/run-data.ts';

/** A message that never arrives is drawn as ending this many events after its send. */
export const STUB = 1;

export class Flights {
  private readonly starts: Int32Array;
  /** In heap order: leaf i is at `leaves + i`, and node k has the children 2k and 2k + 1. */
  private readonly ends: Int32Array;
  private readonly leaves: number;

  /** `messages` must be in send order. */
  constructor(messages: readonly Pick<MessageData, 'sentIn' | 'arrivals'>[]) {
    this.starts = Int32Array.from(messages, ({ sentIn }) => sentIn);
    this.leaves = 1;
    while (this.leaves < messages.length) this.leaves *= 2;
    this.ends = new Int32Array(2 * this.leaves).fill(-2);
    messages.forEach(({ sentIn, arrivals }, i) => {
      this.ends[this.leaves + i] = arrivals.at(-1) ?? sentIn + STUB;
    });
    for (let k = this.leaves - 1; k > 0; k--) {
      this.ends[k] = Math.max(this.ends[2 * k]!, this.ends[2 * k + 1]!);
    }
  }

  /** Returns the messages in flight during events `first` to `last`, in ascending order. */
  within(first: number, last: number): number[] {
    const found: number[] = [];
    this.collect(1, 0, this.leaves, first, last, found);
    return found;
  }

  private collect(
    node: number,
    from: number,
    size: number,
    first: number,
    last: number,
    found: number[],
  ): void {
    if (from >= this.starts.length || this.ends[node]! < first || this.starts[from]! > last) return;
    if (size === 1) {
      found.push(from);
      return;
    }
    const half = size / 2;
    this.collect(2 * node, from, half, first, last, found);
    this.collect(2 * node + 1, from + half, half, first, last, found);
  }
}
