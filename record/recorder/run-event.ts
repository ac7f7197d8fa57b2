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
import { EventKind, type SimEvent } from '../../sim/node/events.ts';
import type { Survival } from '../../sim/schedule/survival.ts';
import type { Discarded, Note } from '../../sim/world/note.ts';
import { hex } from '../../sim/engine/trace-hash.ts';
import type { RunMessage } from './run-message.ts';
import { describeDiscarded } from './discarded.ts';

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
