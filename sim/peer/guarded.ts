/**
 * Runs every method of a peer under the purity guard, so that the tripwires are active and errors
 * are attributed to the peer (see `stepUnderWay`). A method that has no server argument is
 * attributed to the server that ran last.
 */
import type {
  Claims,
  Durable,
  Input,
  PeerConfig,
  PeerId,
  PeerMessage,
  PeerView,
  StepResult,
  TimerMeaning,
} from '../../contract/index.ts';
import { DecoratedPeer } from './decorated-peer.ts';
import { enterStep, leaveStep, reenterStep, returnTo } from './purity-guard.ts';

// There is deliberately no `finally`: after a throw, the guard still shows whose code was running.
export class GuardedPeer<S, M extends PeerMessage> extends DecoratedPeer<S, M> {
  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<S, M> {
    enterStep(config.id, 'init');
    const result = this.peer.init(config, durable, incarnation);
    leaveStep();
    return result;
  }

  override step(config: PeerConfig, state: S, input: Input<M>): StepResult<S, M> {
    enterStep(config.id, input.type);
    const result = this.peer.step(config, state, input);
    leaveStep();
    return result;
  }

  override view(state: S): PeerView {
    const outer = reenterStep();
    const view = this.peer.view(state);
    returnTo(outer);
    return view;
  }

  override messageKind(message: M): number {
    const outer = reenterStep();
    const kind = this.peer.messageKind(message);
    returnTo(outer);
    return kind;
  }

  override digest(message: M): number {
    const outer = reenterStep();
    const digest = this.peer.digest(message);
    returnTo(outer);
    return digest;
  }

  override describe(message: M): string {
    const outer = reenterStep();
    const text = this.peer.describe(message);
    returnTo(outer);
    return text;
  }

  override timer(name: string): TimerMeaning | null {
    const outer = reenterStep();
    const meaning = this.peer.timer(name);
    returnTo(outer);
    return meaning;
  }

  override claims(message: M, from: PeerId, to: PeerId): Claims | null {
    const outer = reenterStep();
    const claims = this.peer.claims(message, from, to);
    returnTo(outer);
    return claims;
  }
}
