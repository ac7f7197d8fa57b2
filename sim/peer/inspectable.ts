/**
 * Lets a JavaScript debugger stop just before a peer's code. `Debugger.setBreakpointOnFunctionCall`
 * on the functions of {@link HALTS} stops where `event` and `before` are in scope, one "step into"
 * away from the peer's own code. A `debugger` statement would not do: it stops at itself, which
 * costs one more step.
 */
import type {
  Durable,
  Input,
  Peer,
  PeerConfig,
  PeerId,
  PeerMessage,
  StepResult,
} from '../../contract/peer.ts';
import { completePeer, type CompletePeer } from './complete-peer.ts';
import { DecoratedPeer } from './decorated-peer.ts';

/** The plain data that the debugger shows as the two locals of the top frame. */
export interface Stop {
  readonly event: object;
  readonly before: object;
}

/** Called before each call of the peer. Returns null to continue without stopping. */
export type Gate = (peer: PeerId) => Stop | null;

/** Wraps `peer` so that its calls pass through {@link HALTS} whenever the gate returns a stop. */
export function inspectable<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  gate: Gate,
): CompletePeer<S, M> {
  return new InspectablePeer(peer, gate);
}

class InspectablePeer<S, M extends PeerMessage> extends DecoratedPeer<S, M> {
  private readonly gate: Gate;
  /** The user's original peer, so that "step into" skips the wrappers around it. */
  private readonly given: Peer<S, M> | CompletePeer<S, M>;

  constructor(peer: Peer<S, M>, gate: Gate) {
    super(completePeer(peer));
    this.given = peer;
    this.gate = gate;
  }

  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<S, M> {
    const stop = this.gate(config.id);
    if (stop === null) return super.init(config, durable, incarnation);
    return beforeInit(stop.event, stop.before, this.given, config, durable, incarnation);
  }

  override step(config: PeerConfig, state: S, input: Input<M>): StepResult<S, M> {
    const stop = this.gate(config.id);
    if (stop === null) return super.step(config, state, input);
    return beforeStep(stop.event, stop.before, this.given, config, state, input);
  }
}

// Users see these functions when the debugger stops. The first two parameters are only for display.

function beforeStep<S, M extends PeerMessage>(
  event: object,
  before: object,
  peer: Peer<S, M>,
  config: PeerConfig,
  state: S,
  input: Input<M>,
): StepResult<S, M> {
  return peer.step(config, state, input);
}

function beforeInit<S, M extends PeerMessage>(
  event: object,
  before: object,
  peer: Pick<CompletePeer<S, M>, 'init'>,
  config: PeerConfig,
  durable: Durable,
  incarnation?: number,
): StepResult<S, M> {
  return peer.init(config, durable, incarnation);
}

/** Halts before events in which no peer runs. */
export function beforeWorldEvent(
  event: object,
  before: object,
  simulation: { runTo(position: number): void },
  position: number,
): void {
  simulation.runTo(position + 1);
}

/** The functions at which a debugger should stop. */
export const HALTS: readonly unknown[] = [beforeStep, beforeInit, beforeWorldEvent];
