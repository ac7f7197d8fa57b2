/** Finds the messages in flight during a range of events. A scan of a million takes about a millisecond. */
import type { MessageData } from '../../data/run-data.ts';
import { countBelow } from './search.ts';

/** A message that never arrives is drawn as ending this many events after its send. */
export const STUB = 1;

export class Flights {
  private readonly starts: Int32Array;
  private readonly ends: Int32Array;

  /** `messages` must be in send order. */
  constructor(messages: readonly Pick<MessageData, 'sentIn' | 'arrivals'>[]) {
    this.starts = Int32Array.from(messages, ({ sentIn }) => sentIn);
    this.ends = Int32Array.from(
      messages,
      ({ sentIn, arrivals }) => arrivals.at(-1) ?? sentIn + STUB,
    );
  }

  /** Returns the messages in flight during events `first` to `last`, in ascending order. */
  within(first: number, last: number): number[] {
    const { starts, ends } = this;
    const sent = countBelow(starts, last + 1);
    const found: number[] = [];
    for (let message = 0; message < sent; message++)
      if (ends[message]! >= first) found.push(message);
    return found;
  }
}
