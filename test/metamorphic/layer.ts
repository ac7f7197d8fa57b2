/** Builds a pure peer from another one and a layer that rewrites its inputs and effects. */
import {
  plainMeaning,
  type AnyInput,
  type Durable,
  type Effect,
  type OptionalInput,
  type Peer,
  type PeerConfig,
  type PeerMessage,
  type PeerView,
  type StepResult,
  type TimerMeaning,
} from '../../contract/index.ts';

export type AnyPeer = Peer<unknown, PeerMessage, OptionalInput>;
export type Write = Extract<Effect, { readonly token: number }>;
export type Send = Extract<Effect, { readonly type: 'send' }>;

/** One step of a layered peer. */
export interface Turn<O> {
  readonly config: PeerConfig;
  /** A shallow copy of the layer's state. Assign its fields, but never change their contents. */
  readonly own: O;
  /** The effects of the step so far. */
  readonly effects: Effect[];
  view(): PeerView;
  /** Gives an input to the inner peer, and passes its effects to the layer. */
  step(input: AnyInput): void;
}

export interface Layer<O> {
  readonly initial: O;
  /** Members of the peer to replace. */
  readonly members?: Partial<AnyPeer>;
  /** The layer's own timers. */
  readonly timers?: Readonly<Record<string, TimerMeaning | null>>;
  /** Runs at a start, before the inner peer's effects. */
  beforeStart?(turn: Turn<O>, durable: Durable): void;
  afterStart?(turn: Turn<O>, durable: Durable): void;
  /** Default: passes the input on. */
  onInput?(turn: Turn<O>, input: AnyInput): void;
  /** Default: passes the effect on. */
  onEffect?(turn: Turn<O>, effect: Effect): void;
}

interface Layered<O> {
  readonly inner: unknown;
  readonly own: O;
}

export function layered<O extends object>(peer: AnyPeer, layer: Layer<O>): AnyPeer {
  const { timers = {} } = layer;

  function begin(
    config: PeerConfig,
    before: Layered<O>,
  ): { turn: Turn<O>; emit: (effects: readonly Effect[]) => void; end: () => StepResult<unknown> } {
    let { inner } = before;
    const emit = (effects: readonly Effect[]): void => {
      for (const effect of effects) {
        if (layer.onEffect === undefined) turn.effects.push(effect);
        else layer.onEffect(turn, effect);
      }
    };
    const turn: Turn<O> = {
      config,
      own: { ...before.own },
      effects: [],
      view: () => peer.view(inner),
      step(input) {
        const result = peer.step(config, inner, input);
        inner = result.state;
        emit(result.effects);
      },
    };
    return { turn, emit, end: () => ({ state: { inner, own: turn.own }, effects: turn.effects }) };
  }

  return {
    ...peer,
    init(config, durable) {
      const { state, effects } = peer.init(config, durable);
      const { turn, emit, end } = begin(config, { inner: state, own: layer.initial });
      layer.beforeStart?.(turn, durable);
      emit(effects);
      layer.afterStart?.(turn, durable);
      return end();
    },
    step(config, state, input) {
      const { turn, end } = begin(config, state as Layered<O>);
      if (layer.onInput === undefined) turn.step(input);
      else layer.onInput(turn, input);
      return end();
    },
    view: (state) => peer.view((state as Layered<O>).inner),
    timer: (name) => (Object.hasOwn(timers, name) ? timers[name]! : meaningOf(peer, name)),
    ...layer.members,
  };
}

export function meaningOf(peer: AnyPeer, timer: string): TimerMeaning | null {
  return peer.timer === undefined ? plainMeaning(timer) : peer.timer(timer);
}

export function setTimer(timer: string, minUs: number, maxUs = minUs): Effect {
  return { type: 'setTimer', timer, minUs, maxUs };
}

export function isTimer(input: AnyInput, name: string): boolean {
  return input.type === 'timer' && input.timer === name;
}

export function isWrite(effect: Effect): effect is Write {
  return 'token' in effect;
}

/** The peer's opt-in invariants, except `name`, which does not hold under the layer. */
export function rulesWithout({ rules = [] }: AnyPeer, name: string): readonly string[] {
  return rules.filter((rule) => rule !== name);
}
