/**
 * A peer with defaults for every optional member. The simulator, recordings and tools use peers only in this form.
 *
 * Message kinds are numbered. A peer that declares no kinds gets one for each `type` it sends, in order of appearance.
 * Nothing may depend on those numbers, which differ from run to run.
 */
import {
  plainMeaning,
  type Claims,
  type Durable,
  type Input,
  type MessageMeaning,
  type OptionalInput,
  type Peer,
  type PeerConfig,
  type PeerId,
  type PeerMessage,
  type PeerView,
  type StepResult,
  type TimerMeaning,
} from '../../contract/index.ts';
import { checkPeer } from './check-peer.ts';
import { spell, structuralDigest } from '../node/commands.ts';
import { describeFields } from './describe-fields.ts';
import { checkResult, checkView, ShapeError } from './shapes.ts';
import { describeThrown } from './thrown.ts';
import { Traits, traitsOf } from './traits.ts';
import { upgradePeer } from '../../deprecated/contract/peer.ts';

/** In all runs of a process together. A single run may have far fewer: see `Streams`. */
const MOST_KINDS = 1024;

/** The members that are optional for a user and required by the world. */
type Methods<S, M extends PeerMessage> = Required<
  Pick<Peer<S, M, OptionalInput>, 'step' | 'view' | 'timer' | 'claims' | 'describe' | 'digest'>
>;

export interface CompletePeer<S = unknown, M extends PeerMessage = PeerMessage>
  extends Traits, Methods<S, M> {
  /** `incarnation` counts a server's starts, from 1. Only mixed versions use it; a peer never sees it. */
  init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<S, M>;
  /** The state as data. Only for a peer that `savesStates`; an immutable state is its own. */
  save(state: S): unknown;
  /** The state that was saved. */
  restore(config: PeerConfig, saved: unknown): S;
  /** The number of the message's kind; -1 if the peer does not declare it, or if there are too many kinds. */
  messageKind(message: M): number;
}

class Completed<S, M extends PeerMessage> extends Traits implements CompletePeer<S, M> {
  // Both grow if the peer declares no kinds.
  declare readonly messageKinds: string[];
  declare readonly meanings: (MessageMeaning | null)[];
  private readonly peer: Peer<S, M, OptionalInput>;

  constructor(peer: Peer<S, M>) {
    super(traitsOf(peer));
    this.peer = peer;
  }

  init(config: PeerConfig, durable: Durable): StepResult<S, M> {
    return checkResult('init', this.peer.init(config, durable));
  }

  step(config: PeerConfig, state: S, input: Input<M, OptionalInput>): StepResult<S, M> {
    return checkResult('step', this.peer.step(config, state, input));
  }

  view(state: S): PeerView {
    return checkView(this.peer.view(state));
  }

  save(state: S): unknown {
    return this.peer.save === undefined ? state : this.peer.save(state);
  }

  restore(config: PeerConfig, saved: unknown): S {
    return this.peer.restore === undefined ? (saved as S) : this.peer.restore(config, saved);
  }

  messageKind(message: M): number {
    const { peer, messageKinds } = this;
    const name = peer.kind === undefined ? message.type : peer.kind(message);
    // There are few names, mostly identical strings: a loop is faster than a Map.
    for (let kind = 0; kind < messageKinds.length; kind++) {
      if (messageKinds[kind] === name) return kind;
    }
    if (this.declaresKinds || typeof name !== 'string' || messageKinds.length === MOST_KINDS) {
      return -1;
    }
    this.meanings.push(null);
    return messageKinds.push(name) - 1;
  }

  timer(name: string): TimerMeaning | null {
    return this.peer.timer === undefined ? plainMeaning(name) : this.peer.timer(name);
  }

  claims(message: M, from: PeerId, to: PeerId): Claims | null {
    return this.peer.claims === undefined ? null : this.peer.claims(message, from, to);
  }

  describe(message: M): string {
    const { peer } = this;
    // Reports are made of it, and a peer that cannot describe a message needs them most.
    try {
      const text: unknown = peer.describe?.(message) ?? describeFields(message);
      return typeof text === 'string' ? text : spell(text);
    } catch (error) {
      return `(describe threw ${describeThrown(error)})`;
    }
  }

  digest(message: M): number {
    if (this.peer.digest === undefined) return structuralDigest(message);
    const digest = this.peer.digest(message);
    if ((digest | 0) === digest || digest >>> 0 === digest) return digest;
    throw new ShapeError('digest', digest, 'a 32-bit integer');
  }
}

const known = new WeakMap<object, unknown>();

/** Fills in `peer`'s defaults; returns the same object for the same peer. Throws RaftSimError E_SCHEMA if it is no peer. */
export function completePeer<S, M extends PeerMessage>(
  peer: Peer<S, M> | CompletePeer<S, M>,
): CompletePeer<S, M> {
  let complete = known.get(peer) as CompletePeer<S, M> | undefined;
  if (complete === undefined) {
    if (isComplete<S, M>(peer)) return peer;
    checkPeer(peer, 'the peer');
    complete = new Completed(upgradePeer(peer));
    known.set(peer, complete);
  }
  return complete;
}

function isComplete<S, M extends PeerMessage>(peer: unknown): peer is CompletePeer<S, M> {
  return typeof peer === 'object' && peer !== null && 'declaresKinds' in peer;
}
