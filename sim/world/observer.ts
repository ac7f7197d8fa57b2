/** Those who watch a run from outside: recorders, traces, debuggers. A run without one keeps nothing but its hash. */
import type {
  Command,
  Effect,
  PeerId,
  PeerMessage,
  PeerRequest,
  RequestId,
} from '../../contract/peer.ts';
import type { FaultName } from '../coverage/tally.ts';
import type { Disconnected } from '../network/connection-network.ts';
import type { Fate } from '../network/network.ts';
import type { Envelope } from '../node/envelope.ts';
import type { SimEvent } from '../node/events.ts';
import type { Step } from '../node/step.ts';
import type { Fault } from '../schedule/fault.ts';
import type { Survival } from '../schedule/survival.ts';
import type { Intervention } from './interventions.ts';

/** One executed event: number k means that it turned position k into position k + 1. */
export interface Happening<M extends PeerMessage = PeerMessage> {
  readonly number: number;
  readonly event: SimEvent<M>;
  /** What kept a message from its node; null: nothing did, or it was no message. */
  readonly discarded: Discarded | null;
  /** @deprecated Use `discarded`. */
  readonly note?: string | null;
  /** @deprecated Use `Observer.onStep`. */
  readonly effects?: readonly Effect<M>[];
}

export interface Observer<M extends PeerMessage = PeerMessage> {
  onEvent(happening: Happening<M>): void;
  /** A peer has taken a step, or started, and all of that has been carried out. Before the `onEvent` of its event. */
  onStep?(step: Step<M>): void;
  /** A message left a node; called before the `onEvent` of the event that sent it. */
  onSend?(envelope: Envelope<M>, fate: Fate): void;
  /** A node died; `survival` is what is left of its unfinished writes, `cause` who struck. Before the `onEvent` of its event. */
  onCrash?(node: PeerId, survival: Survival, cause: FaultName): void;
  /** A node started again. Before the `onEvent` of its event. */
  onRestart?(node: PeerId): void;
  /** A server that is up is offered a command. Before the `onEvent` of its event. */
  onProposal?(node: PeerId, command: Command): void;
  /** A server that is up is asked for something else. Before the `onEvent` of its event. */
  onRequest?(node: PeerId, request: PeerRequest): void;
  /** A client reads the state of a server that has applied everything up to `index`; `reply` is what the service says, if there is one. Before the `onEvent` of its event. */
  onRead?(node: PeerId, request: RequestId, index: number, reply: unknown): void;
  /** A client that waited for it has its answer: `node` has applied the command, and the state machine replies (undefined without one). Before the `onEvent` of its event. */
  onAnswer?(node: PeerId, command: Command, reply: unknown): void;
  /** Anything else worth telling, such as a fault that struck. Before the `onEvent` of its event. */
  onNote?(note: Note): void;
  /** @deprecated Use `onNote`. Selects the old arguments of all hooks: see docs/library.md. */
  onThrown?(event: SimEvent<M>): void;
}

/** Several observers as one, told in this order. */
export function observers<M extends PeerMessage>(
  all: readonly (Observer<M> | undefined)[],
): Observer<M> {
  const present = all.filter((each) => each !== undefined);
  return {
    onSend(envelope, fate): void {
      for (const each of present) each.onSend?.(envelope, fate);
    },
    onStep(step): void {
      for (const each of present) each.onStep?.(step);
    },
    onCrash(node, survival, cause): void {
      for (const each of present) each.onCrash?.(node, survival, cause);
    },
    onRestart(node): void {
      for (const each of present) each.onRestart?.(node);
    },
    onProposal(node, command): void {
      for (const each of present) each.onProposal?.(node, command);
    },
    onRequest(node, request): void {
      for (const each of present) each.onRequest?.(node, request);
    },
    onRead(node, request, index, reply): void {
      for (const each of present) each.onRead?.(node, request, index, reply);
    },
    onAnswer(node, command, reply): void {
      for (const each of present) each.onAnswer?.(node, command, reply);
    },
    onEvent(happening): void {
      for (const each of present) each.onEvent(happening);
    },
    onNote(note): void {
      for (const each of present) each.onNote?.(note);
    },
  };
}

/** What observers are told of a run beside its events: data, which record/format/notes.ts puts into words. */

/** Something that happened to the world in an event. */
export type Note =
  /** A fault of the timeline or the strike of an adversary; at both of its ends it is the same object. */
  | { readonly kind: 'fault-begins' | 'fault-ends'; readonly fault: Fault }
  /** A fault that found nothing to act on. */
  | { readonly kind: 'fault-missed'; readonly fault: Fault }
  /** The faults stop, and this server stays down. */
  | { readonly kind: 'lost-for-good'; readonly node: PeerId }
  | Disconnected
  /** A client turns to a server, which may be down. */
  | { readonly kind: 'proposal'; readonly node: PeerId; readonly command: Command }
  | { readonly kind: 'intervention'; readonly action: Intervention }
  /** A peer threw, which ended the run. `place`: where in its code; empty if that is not known. */
  | {
      readonly kind: 'threw';
      readonly node: PeerId;
      readonly error: string;
      readonly place: string;
    };

/** Why a message did not reach its server, though it arrived. */
export type Discarded = 'node-is-down' | 'answers-earlier-incarnation';
