/**
 * The messages that have been sent in a run on decisions, by name. A message stays here for good, so that it may arrive at
 * any later time, once more if need be, or never.
 */
import type { PeerMessage } from '../../../contract/peer.ts';
import { nameOf, type Described } from '../../node/envelope.ts';
import type { SimEvent } from '../../node/events.ts';
import type { MessageName, Decision } from '../../schedule/decision.ts';
import type { Waiting } from '../../world/scheduler.ts';

/** A message that was sent. */
export interface Sent extends Waiting {
  readonly name: Required<MessageName>;
}

export class MessagePool<M extends PeerMessage> {
  private readonly peer: Described<M>;
  /** By link and kind, in the order in which they were sent: the n-th is at place n - 1. */
  private streams = new Map<number, Sent[]>();

  constructor(peer: Described<M>) {
    this.peer = peer;
  }

  /** A message sets out. */
  add(event: SimEvent<M>): Sent {
    const envelope = event.envelope!;
    const key = this.key(envelope.from, envelope.to, envelope.kind);
    const stream = this.streams.get(key);
    const sent = { event, name: nameOf(this.peer, envelope), again: false };
    if (stream === undefined) this.streams.set(key, [sent]);
    else stream.push(sent);
    return sent;
  }

  /**
   * The message of this name among those that have arrived (`again`) or have not: the one in that place if it says what
   * is expected, else the nearest one that does, else the one in that place whatever it says. Undefined: there is none.
   */
  find({ from, to, kind, nth, says }: MessageName, again: boolean): Sent | undefined {
    const stream = this.streamOf(from, to, kind);
    if (stream === undefined) return undefined;
    const exact = stream[nth - 1];
    const fits = exact !== undefined && exact.again === again;
    if (fits && (says === undefined || exact.name.says === says)) return exact;
    if (says === undefined) return undefined;
    let best: Sent | undefined;
    for (const sent of stream) {
      if (sent.again !== again || sent.name.says !== says) continue;
      if (best === undefined || Math.abs(sent.name.nth - nth) < Math.abs(best.name.nth - nth)) {
        best = sent;
      }
    }
    return best ?? (fits ? exact : undefined);
  }

  /** The message of a kind sent last on a link, of those that have not arrived. Undefined: there is none. */
  newest(from: number, to: number, kind: string): Sent | undefined {
    return this.streamOf(from, to, kind)?.findLast(({ again }) => !again);
  }

  /** How many messages of a kind have been sent on a link. */
  count(from: number, to: number, kind: string): number {
    return this.streamOf(from, to, kind)?.length ?? 0;
  }

  /** Notes that a message has arrived. */
  arrive({ name: { from, to, kind, nth } }: Sent): void {
    const stream = this.streamOf(from, to, kind)!;
    const sent = stream[nth - 1]!;
    if (!sent.again) stream[nth - 1] = { ...sent, again: true };
  }

  /** All messages, link by link. */
  all(): readonly Sent[] {
    return [...this.streams.values()].flat();
  }

  clone(): MessagePool<M> {
    const copy = new MessagePool<M>(this.peer);
    copy.streams = new Map([...this.streams].map(([key, stream]) => [key, stream.slice()]));
    return copy;
  }

  private streamOf(from: number, to: number, kind: string): Sent[] | undefined {
    return this.streams.get(this.key(from, to, this.peer.messageKinds.indexOf(kind)));
  }

  private key(from: number, to: number, kind: number): number {
    return (from * 256 + to) * 256 + kind;
  }
}

/**
 * Where messages come from, in terms of decisions. When decisions are left out of a run, places ("the 3rd AppendEntries")
 * and contents (terms, indices) of the messages that remain all change; that one was sent when n2's election timer ran
 * out does not. Shrinking finds messages by that.
 *
 * Decisions are told apart by identity: the same object in two lists is the same decision.
 */

/** The decision under which a message was sent (null: before the first), and its place among those to the same server. */
export interface Origin {
  readonly cause: Decision | null;
  /** Among the messages of its kind to its receiver that were sent under `cause`, from 0. */
  readonly rank: number;
}

/** The origins of the messages that a list of decisions lets arrive. */
export type Lineage = ReadonlyMap<Decision, Origin>;

/** Takes note of what is sent under which decision. */
export class Origins {
  private bySender = new Map<Decision | null, Sent[]>();
  private origins = new Map<Sent['event'], Origin>();

  /** A message was sent under `cause`. */
  note(cause: Decision | null, sent: Sent): void {
    const siblings = this.bySender.get(cause);
    const rank = siblings === undefined ? 0 : siblings.filter((each) => alike(each, sent)).length;
    if (siblings === undefined) this.bySender.set(cause, [sent]);
    else siblings.push(sent);
    this.origins.set(sent.event, { cause, rank });
  }

  originOf(sent: Sent): Origin {
    return this.origins.get(sent.event)!;
  }

  /** The message of this origin among those to `to` of this kind; undefined if there is none. */
  find({ cause, rank }: Origin, from: number, to: number, kind: string): Sent['name'] | undefined {
    let left = rank;
    for (const { name } of this.bySender.get(cause) ?? []) {
      if (name.from !== from || name.to !== to || name.kind !== kind) continue;
      if (left-- === 0) return name;
    }
    return undefined;
  }

  clone(): Origins {
    const copy = new Origins();
    copy.bySender = new Map([...this.bySender].map(([cause, sent]) => [cause, sent.slice()]));
    copy.origins = new Map(this.origins);
    return copy;
  }
}

function alike(a: Sent, b: Sent): boolean {
  return a.name.from === b.name.from && a.name.to === b.name.to && a.name.kind === b.name.kind;
}
