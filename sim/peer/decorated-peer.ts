/** A base class for peer decorators. It forwards whatever a subclass does not override. */
import type {
  Claims,
  Durable,
  Input,
  OptionalInput,
  PeerConfig,
  PeerId,
  PeerMessage,
  PeerView,
  StepResult,
  TimerMeaning,
} from '../../contract/index.ts';
import { Traits, type CompletePeer } from './complete-peer.ts';

export class DecoratedPeer<S, M extends PeerMessage> extends Traits implements CompletePeer<S, M> {
  protected readonly peer: CompletePeer<S, M>;

  /** `traits` replaces the traits of `peer`, if given. */
  constructor(peer: CompletePeer<S, M>, traits: Traits = peer) {
    super(traits);
    this.peer = peer;
  }

  init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<S, M> {
    return this.peer.init(config, durable, incarnation);
  }

  step(config: PeerConfig, state: S, input: Input<M, OptionalInput>): StepResult<S, M> {
    return this.peer.step(config, state, input);
  }

  view(state: S): PeerView {
    return this.peer.view(state);
  }

  save(state: S): unknown {
    return this.peer.save(state);
  }

  restore(config: PeerConfig, saved: unknown): S {
    return this.peer.restore(config, saved);
  }

  messageKind(message: M): number {
    return this.peer.messageKind(message);
  }

  timer(name: string): TimerMeaning | null {
    return this.peer.timer(name);
  }

  claims(message: M, from: PeerId, to: PeerId): Claims | null {
    return this.peer.claims(message, from, to);
  }

  describe(message: M): string {
    return this.peer.describe(message);
  }

  digest(message: M): number {
    return this.peer.digest(message);
  }
}
