/**
 * What a simulation asks of whoever decides what happens next: the clock (event-queue.ts), a list of decisions
 * (decisions/) or a walker (walk/). It is given one and knows nothing else of it.
 */
import type { Us, OptionalInput, PeerId } from '../../contract/peer.ts';
import { EventKind, type SimEvent } from '../node/events.ts';
import type { MessageName, Decision } from '../schedule/decision.ts';

/** From one choice to the next in orders without a clock. All of them share it, so that they have the same hashes. */
export const STEP_US: Us = 1;

/** A message that may arrive. */
export interface Waiting {
  /** Its arrival, at some time. */
  readonly event: SimEvent;
  /** Whether it has arrived before. The clock does not tell: of copies of a message either may be the first. */
  readonly again: boolean;
}

export interface Order {
  /**
   * Whether the clock decides. If it does not, messages, writes and timers take no time of their own: each happens when
   * the order says so, and the run has no end in time before its faults stop.
   */
  readonly timed: boolean;
  /** Events that wait, as far as they can be counted. */
  readonly size: number;
  /** Something may happen from now on; `tie` orders it among events at the same instant. */
  push(event: SimEvent, tie: number): void;
  /** The event that happens next; null if nothing does. */
  pop(): SimEvent | null;
  /** What is certain to happen, in its order. */
  pending(): SimEvent[];
  /** The messages that may arrive, in a fixed order. */
  messages(): readonly Waiting[];
  /** The message that a name means, `kind` being its place in the peer's `messageKinds`, or why it cannot arrive. */
  find(name: MessageName, again: boolean, kind: number): Waiting | Reason;
  /** The faults stop: from here on the clock decides. What is on its way in an order without a clock is lost. */
  handOver(): void;
  /** An independent copy, for checkpoints of the same simulation. */
  clone(): Order;
}

/** The message of this name in a list. */
export function findAmong(
  messages: readonly Waiting[],
  { from, to, nth }: MessageName,
  again: boolean,
  kind: number,
): Waiting | Reason {
  const found = messages.find(({ event: { envelope }, again: arrived }) => {
    const isMeant = envelope?.from === from && envelope.to === to && envelope.nth === nth;
    return isMeant && envelope.kind === kind && arrived === again;
  });
  return found ?? { code: 'not-on-its-way' };
}

/** The arrivals among events, the copies of a message as one. */
export function arrivalsAmong(events: readonly SimEvent[]): Waiting[] {
  const found = new Map<number, Waiting>();
  for (const event of events) {
    if (event.kind !== EventKind.Deliver || found.has(event.ordinal)) continue;
    found.set(event.ordinal, { event, again: false });
  }
  return [...found.values()];
}

/** Why something cannot happen, as data; record/format/reasons.ts has the sentences. */

export type Reason =
  | {
      /**
       * The server does not exist, is up, is down, stands still; has no unfinished write, a disk that refuses it, nothing to
       * apply, nothing to take a snapshot of; or is not the incarnation that the message answers.
       */
      readonly code:
        | 'no-server'
        | 'up'
        | 'down'
        | 'paused'
        | 'no-write'
        | 'refuses-writes'
        | 'idle'
        | 'nothing-new'
        | 'earlier-incarnation';
      readonly node: PeerId;
    }
  /** The timer does not run; or it is a lease that is over, and fires before anything else happens at its server. */
  | {
      readonly code: 'timer-stopped' | 'lease-over';
      readonly node: PeerId;
      readonly timer: string;
    }
  /** So few messages of this kind have been sent. */
  | {
      readonly code: 'not-sent';
      readonly from: PeerId;
      readonly to: PeerId;
      readonly kind: string;
      readonly count: number;
    }
  /** The message has arrived, has not (and so cannot once more), is not on its way; would be heard, and so not discarded. */
  | { readonly code: 'arrived' | 'not-arrived' | 'not-on-its-way' | 'heard' }
  /** The peer takes no such input (`Peer.inputs`). */
  | { readonly code: 'not-handled'; readonly input: OptionalInput }
  /** Its connection carries another message before it. */
  | { readonly code: 'behind-another' }
  /** There is no connection between two servers, or none that has carried anything. */
  | { readonly code: 'not-connected'; readonly node: PeerId; readonly other: PeerId }
  | { readonly code: 'no-turn'; readonly client: number }
  | { readonly code: 'no-fault'; readonly fault: number }
  /** The faults have stopped, or never will. */
  | { readonly code: 'no-heal' };

/** A decision that could not be carried out, and why. */
export interface Inapplicable {
  /** Its place in the list, from 0. */
  readonly at: number;
  readonly decision: Decision;
  readonly reason: Reason;
}
