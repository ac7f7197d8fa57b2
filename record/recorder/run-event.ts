/**
 * One event of a run with everything the simulator said about it. Trace lines, stories, the debugger, the page and all
 * exports are projections of this record. It keeps the simulator's own objects; getters derive everything else on demand.
 */
import {
  NONE,
  type Command,
  type Effect,
  type PeerId,
  type PeerMessage,
  type PeerRequest,
  type PeerView,
  type RequestId,
  type Us,
} from '../../contract/peer.ts';
import type { FaultName } from '../../sim/coverage/tally.ts';
import { hex } from '../../sim/engine/trace-hash.ts';
import type { Fate } from '../../sim/network/network.ts';
import type { Described, Envelope } from '../../sim/node/envelope.ts';
import { EventKind, type SimEvent } from '../../sim/node/events.ts';
import type { MessageName } from '../../sim/schedule/decision.ts';
import type { Survival } from '../../sim/schedule/survival.ts';
import type { Discarded, Note } from '../../sim/world/note.ts';

/** What kind of event it was, as people call it. */
export type EventName =
  | 'deliver'
  | 'timer'
  | 'persisted'
  | 'refused'
  | 'applied'
  | 'snapshot'
  | 'propose'
  | 'ask'
  | 'crash'
  | 'restart'
  | 'disconnect'
  | 'sendFailed'
  | 'client'
  | 'fault'
  | 'heal'
  | 'note';

/** A server as an event left it. */
export interface Touch<S> {
  readonly node: PeerId;
  readonly up: boolean;
  /** Counts its starts, from 1. */
  readonly incarnation: number;
  /** What the peer shows of itself; of a server that is down, what it showed last. */
  readonly view: PeerView;
  /** The peer's own state; of a server that is down, the one that it lost. See `Recording.ownStateIn` for mutable ones. */
  readonly state: S;
}

/** A server that an event killed. */
export interface RunCrash {
  readonly node: PeerId;
  readonly survival: Survival;
  readonly cause: FaultName;
}

/** A command that a client had waited for and that a server has applied. */
export interface RunAnswer {
  readonly node: PeerId;
  readonly command: Command;
}

/** What only a few events have, in the order in which observers heard it. */
export type Aside =
  | { readonly kind: 'note'; readonly note: Note }
  | { readonly kind: 'crash'; readonly crash: RunCrash }
  | { readonly kind: 'restart'; readonly node: PeerId }
  | { readonly kind: 'offer'; readonly node: PeerId; readonly command: Command }
  | { readonly kind: 'ask'; readonly node: PeerId; readonly request: PeerRequest }
  | {
      readonly kind: 'read';
      readonly node: PeerId;
      readonly id: RequestId;
      readonly index: number;
      readonly reply: unknown;
    }
  | { readonly kind: 'answer'; readonly node: PeerId; readonly command: Command }
  | { readonly kind: 'discarded'; readonly why: Discarded };

export const NOTHING: readonly never[] = [];

type Told =
  | 'number'
  | 'name'
  | 'node'
  | 'happened'
  | 'arrived'
  | 'effects'
  | 'sent'
  | 'touches'
  | 'asides';

interface NewEvent<S, M extends PeerMessage> extends Pick<RunEvent<S, M>, Told> {
  /** The name of a timer, a command in words, or up to where a service has applied. */
  readonly about: string | number;
  /** The rolling hash after the event; read at once, because the run goes on changing it. */
  readonly rolling: { readonly first: number; readonly second: number };
}

/** Event number k turned position k into position k + 1. */
export class RunEvent<S = unknown, M extends PeerMessage = PeerMessage> {
  readonly number: number;
  readonly name: EventName;
  /** The server at which it happened; NONE: the world's own. */
  readonly node: PeerId;
  /** As the simulator knows it. */
  readonly happened: SimEvent<M>;
  /** The message that arrived, or null. */
  readonly arrived: RunMessage<M> | null;
  /** What the peer answered. */
  readonly effects: readonly Effect<M>[];
  /** The messages that left in it. */
  readonly sent: readonly RunMessage<M>[];
  /** The servers whose state it changed, ascending. */
  readonly touches: readonly Touch<S>[];
  readonly asides: readonly Aside[];
  /** The name of a timer, a command in words, or up to where a service has applied. */
  private readonly about: string | number;
  /** The two halves of the rolling hash after the event. */
  private readonly first: number;
  private readonly second: number;

  constructor(event: NewEvent<S, M>) {
    this.number = event.number;
    this.name = event.name;
    this.node = event.node;
    this.happened = event.happened;
    this.arrived = event.arrived;
    this.effects = event.effects;
    this.sent = event.sent;
    this.touches = event.touches;
    this.asides = event.asides;
    this.about = event.about;
    this.first = event.rolling.first;
    this.second = event.rolling.second;
  }

  get timeUs(): Us {
    return this.happened.timeUs;
  }

  /** The sender of what arrived, or NONE. */
  get from(): PeerId {
    return this.arrived === null ? NONE : this.arrived.from;
  }

  /** What arrived, by its number among all that were sent; -1: nothing did. */
  get message(): number {
    return this.arrived === null ? -1 : this.arrived.number;
  }

  /** What it was about: `AppendEntries t3 ...` in the peer's words, `election`, `w7`, `c1.7`. */
  get what(): string {
    if (this.arrived !== null) return this.arrived.says;
    const { kind, ordinal } = this.happened;
    if (kind === EventKind.Persisted || kind === EventKind.WriteFailed) return `w${ordinal}`;
    return String(kind === EventKind.Compact ? ordinal : this.about);
  }

  /** What kept the message from its server, or null. */
  get discarded(): Discarded | null {
    for (const aside of this.asides) if (aside.kind === 'discarded') return aside.why;
    return null;
  }

  /** What else was told of it: faults that began or ended, interventions. */
  get notes(): readonly Note[] {
    return this.pick((aside) => (aside.kind === 'note' ? aside.note : null));
  }

  get crashes(): readonly RunCrash[] {
    return this.pick((aside) => (aside.kind === 'crash' ? aside.crash : null));
  }

  /** Clients that got their answers in it. */
  get answers(): readonly RunAnswer[] {
    return this.pick((aside) => (aside.kind === 'answer' ? aside : null));
  }

  /** The rolling hash after the event, as in `RunResult.hash`. */
  get hash(): string {
    return hex(this.first) + hex(this.second);
  }

  /** @deprecated Use `discarded`. */
  get note(): string | null {
    const { discarded } = this;
    return discarded === null ? null : describeDiscarded(discarded);
  }

  /** @deprecated Use `sent`. 0 if the event sent nothing. */
  get firstSent(): number {
    return this.sent[0]?.number ?? 0;
  }

  /** @deprecated Use `sent`. 0 if the event sent nothing. */
  get endSent(): number {
    return this.firstSent + this.sent.length;
  }

  /** @deprecated Use `hash`. */
  get rolling(): { readonly first: number; readonly second: number; digest(): string } {
    return { first: this.first, second: this.second, digest: () => this.hash };
  }

  private pick<T>(part: (aside: Aside) => T | null): readonly T[] {
    if (this.asides.length === 0) return NOTHING;
    return this.asides.map(part).filter((each) => each !== null);
  }
}

/** The messages that a peer asked to send in an event and that still wait for a write to become durable. */
export function waitingIn<M extends PeerMessage>({
  effects,
  sent,
}: Pick<RunEvent<unknown, M>, 'effects' | 'sent'>): Extract<Effect<M>, { type: 'send' }>[] {
  const waiting: Extract<Effect<M>, { type: 'send' }>[] = [];
  for (const effect of effects) {
    if (effect.type !== 'send' || effect.requires === 0) continue;
    if (!sent.some(({ message }) => message === effect.message)) waiting.push(effect);
  }
  return waiting;
}

/** A message that left a server, and what became of it. */

/** What is asked of a peer about its messages. */
export type Speaker<M extends PeerMessage> = Pick<Described<M>, 'messageKinds' | 'describe'>;

export class RunMessage<M extends PeerMessage = PeerMessage> implements Required<MessageName> {
  /** The event in which it left; -1: as the run began. */
  readonly sentIn: number;
  readonly sentAtUs: Us;
  /** What the network did with it as it left. */
  readonly fate: Fate;
  /** The events in which it arrived, ascending; empty: never. */
  arrivals: readonly number[] = NEVER;
  private readonly envelope: Envelope<M>;
  private readonly peer: Speaker<M>;

  constructor(peer: Speaker<M>, envelope: Envelope<M>, fate: Fate, sentIn: number, sentAtUs: Us) {
    this.peer = peer;
    this.envelope = envelope;
    this.fate = fate;
    this.sentIn = sentIn;
    this.sentAtUs = sentAtUs;
  }

  /** Its number among all that were sent, from 0. */
  get number(): number {
    return this.envelope.number;
  }

  get from(): PeerId {
    return this.envelope.from;
  }

  get to(): PeerId {
    return this.envelope.to;
  }

  /** The incarnation of the receiver that it is meant for, or ANY_INCARNATION. */
  get incarnation(): number {
    return this.envelope.incarnation;
  }

  get kind(): string {
    return this.peer.messageKinds[this.envelope.kind]!;
  }

  /** Its place among those of its kind on its link, from 1. */
  get nth(): number {
    return this.envelope.nth;
  }

  get message(): M {
    return this.envelope.message;
  }

  /** The term that it claims for its sender (see `Claims` in the contract); 0: none. */
  get term(): number {
    return this.envelope.term;
  }

  /** The vote that it claims in that term; NONE: none. */
  get vote(): PeerId {
    return this.envelope.vote;
  }

  /** Up to which index it vouches for the sender's log; 0: for nothing. */
  get match(): number {
    return this.envelope.match;
  }

  /** In the peer's words; computed on demand, because nobody reads most messages. */
  get says(): string {
    return this.peer.describe(this.envelope.message);
  }
}

const NEVER: readonly never[] = [];

/** Describes why a message that arrived was not delivered to its server. */

const DISCARDED: Readonly<Record<Discarded, string>> = {
  'node-is-down': 'discarded: the node is down',
  'answers-earlier-incarnation': 'discarded: it answers an earlier incarnation',
};

/** `discarded: the node is down`. */
export function describeDiscarded(why: Discarded): string {
  return DISCARDED[why];
}
