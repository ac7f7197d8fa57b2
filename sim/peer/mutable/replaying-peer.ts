/**
 * Makes a peer that changes its state in place one whose states are values, so that nobody else in the simulator needs to
 * know the difference. What the world gets as a state is a {@link Memento}: what the peer showed, and how to bring the state
 * back. Each server has one living state, in its newest moment. Whoever steps from another moment has it brought back: from
 * what the peer saved last, or from the server's start, by the same inputs.
 */
import type {
  Durable,
  AnyInput,
  PeerConfig,
  PeerMessage,
  PeerView,
  StepResult,
} from '../../../contract/index.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { suppliedBy, supplyAgain, type Supplied } from '../../random/step-sources.ts';
import type { CompletePeer } from '../complete-peer.ts';
import { DecoratedPeer } from '../decorated-peer.ts';
import { captureView, type CapturedView } from './captured-view.ts';

/** To repeat so few inputs costs less than to save a state. */
const FEW_STEPS = 64;
/** After so many the state is saved in any case, so that the inputs before can be forgotten. */
const MANY_STEPS = 4_096;

/** A state in the past, as a value. */
export class Memento<S = unknown, M extends PeerMessage = PeerMessage> {
  readonly view: CapturedView;
  readonly moment: Moment<M>;
  readonly #peer: RememberedPeer<S, M>;

  constructor(peer: RememberedPeer<S, M>, view: CapturedView, moment: Moment<M>) {
    this.#peer = peer;
    this.view = view;
    this.moment = moment;
  }

  /** The peer's own state as it was in this moment; valid until somebody needs the server in another one. */
  get state(): S {
    return this.#peer.stateIn(this);
  }

  /** The same as data that stays. Throws RaftSimError E_USAGE if the peer does not save its states. */
  get saved(): unknown {
    return this.#peer.savedIn(this);
  }

  /** Somebody may come back here. Throws RaftSimError E_USAGE if the peer cannot. */
  keep(): void {
    this.#peer.keep(this);
  }
}

interface Living<S, M extends PeerMessage> {
  readonly state: S;
  readonly moment: Moment<M>;
}

export class RememberedPeer<S, M extends PeerMessage> extends DecoratedPeer<Memento<S, M>, M> {
  readonly #own: CompletePeer<S, M>;
  /** By server; null where a step has thrown and left nobody knows what. */
  readonly #living: (Living<S, M> | null | undefined)[] = [];

  constructor(peer: CompletePeer<S, M>) {
    super(peer as CompletePeer<never, M>);
    this.#own = peer;
  }

  override init(
    config: PeerConfig,
    durable: Durable,
    incarnation?: number,
  ): StepResult<Memento<S, M>, M> {
    const supplied = suppliedBy(config);
    this.#living[config.id] = null;
    const { state, effects } = this.#own.init(config, durable, incarnation);
    const view = captureView(this.#own.view(state), null);
    const moment = new Moment<M>(config, { durable, incarnation }, supplied, null);
    this.#living[config.id] = { state, moment };
    return { state: new Memento(this, view, moment), effects };
  }

  override step(
    config: PeerConfig,
    memento: Memento<S, M>,
    input: AnyInput<M>,
  ): StepResult<Memento<S, M>, M> {
    const supplied = suppliedBy(config);
    const before = this.stateIn(memento);
    // Going back has used them.
    supplyAgain(config, supplied);
    this.#living[config.id] = null;
    const { state, effects } = this.#own.step(config, before, input);
    const view = captureView(this.#own.view(state), memento.view);
    const isRepeatable = this.states !== 'unrepeatable';
    const moment = new Moment(config, input, supplied, isRepeatable ? memento.moment : null);
    this.#living[config.id] = { state, moment };
    const next = new Memento(this, view, moment);
    if (moment.steps >= MANY_STEPS && this.savesStates) this.savedIn(next);
    return { state: next, effects };
  }

  override view(memento: Memento<S, M>): PeerView {
    return memento.view;
  }

  /** See {@link Memento.saved}. */
  savedIn(memento: Memento<S, M>): unknown {
    if (this.states === 'unrepeatable') throw this.unrepeatable();
    if (!this.savesStates) throw this.unsaved();
    const { moment } = memento;
    if (moment.saved === null) moment.save(this.#own.save(this.stateIn(memento)));
    return moment.saved!.state;
  }

  /** See {@link Memento.keep}. */
  keep(memento: Memento<S, M>): void {
    if (this.states === 'unrepeatable') throw this.unrepeatable();
    if (this.savesStates && memento.moment.steps > FEW_STEPS) this.savedIn(memento);
  }

  /** See {@link Memento.state}. */
  stateIn({ moment, view }: Memento<S, M>): S {
    const { id } = moment.config;
    const living = this.#living[id];
    if (living?.moment === moment) return living.state;
    const state = this.stateAt(moment);
    if (captureView(this.#own.view(state), view) === view) return state;
    this.#living[id] = null;
    throw this.changed(id);
  }

  /** Brings a server back to a moment. */
  stateAt(moment: Moment<M>): S {
    if (this.states === 'unrepeatable') throw this.unrepeatable();
    const { id } = moment.config;
    const living = this.#living[id] ?? null;
    this.#living[id] = null;
    const state = this.broughtTo(moment, living);
    this.#living[id] = { state, moment };
    return state;
  }

  private broughtTo(moment: Moment<M>, living: Living<S, M> | null): S {
    const ahead: Moment<M>[] = [];
    let from = moment;
    while (from !== living?.moment && from.saved === null && from.before !== null) {
      ahead.push(from);
      from = from.before;
    }
    let state = living !== null && from === living.moment ? living.state : this.begun(from);
    for (const { config, cause, supplied } of ahead.toReversed()) {
      supplyAgain(config, supplied);
      state = this.#own.step(config, state, cause as AnyInput<M>).state;
    }
    return state;
  }

  /** A new state in a moment that needs none before it. */
  private begun({ config, cause, supplied, saved }: Moment<M>): S {
    if (saved !== null) return this.#own.restore(config, saved.state);
    supplyAgain(config, supplied);
    const { durable, incarnation } = cause as Start;
    return this.#own.init(config, durable, incarnation).state;
  }

  private unrepeatable(): RaftSimError {
    return new RaftSimError('E_USAGE', {
      source: `the peer ${this.name}`,
      path: 'states',
      found: "'unrepeatable', which leaves no way back to an earlier state",
      expected:
        "'immutable' or 'mutable', for whatever goes back: checkpoints, recordings, searches",
      hint: 'Run it from its beginning instead, or let its state depend on nothing but its inputs.',
    });
  }

  private unsaved(): RaftSimError {
    return new RaftSimError('E_USAGE', {
      source: `the peer ${this.name}`,
      path: 'save',
      found: `nothing, with states that are '${this.states}'`,
      expected: 'a function that copies a state, so that states can be compared',
      hint: 'Add `save` and `restore` to the peer, or search with a strategy that runs forwards only.',
    });
  }

  private changed(id: number): RaftSimError {
    return new RaftSimError('E_NONDETERMINISM', {
      source: `the peer ${this.name}`,
      path: `n${id}`,
      found: 'another state when it was brought back',
      expected: 'the one that it had shown',
      hint: 'A mutable state must depend on its inputs alone, and `save` must copy all of it.',
    });
  }
}

/** A moment in the life of a server whose peer changes its state in place: all that it takes to bring the state back. */

/** How a server started. `incarnation` counts its starts. */
export interface Start {
  readonly durable: Durable;
  readonly incarnation: number | undefined;
}

export class Moment<M extends PeerMessage> {
  readonly config: PeerConfig;
  /** What led here: the server's start, or an input in the moment before. */
  readonly cause: Start | AnyInput<M>;
  readonly supplied: Supplied;
  // Private, since what was saved of a run and when makes no difference to the run.
  readonly #steps: number;
  #before: Moment<M> | null;
  #saved: { readonly state: unknown } | null = null;

  /** `before` is null for a start, and for a peer that cannot be brought back. */
  constructor(
    config: PeerConfig,
    cause: Start | AnyInput<M>,
    supplied: Supplied,
    before: Moment<M> | null,
  ) {
    this.config = config;
    this.cause = cause;
    this.supplied = supplied;
    this.#before = before;
    this.#steps = before === null ? 0 : before.#saved === null ? before.#steps + 1 : 1;
  }

  /** How many inputs bring the state back, if it is not saved itself. */
  get steps(): number {
    return this.#steps;
  }

  get before(): Moment<M> | null {
    return this.#before;
  }

  get saved(): { readonly state: unknown } | null {
    return this.#saved;
  }

  /** Keeps the state itself. Nobody needs what came before in order to return here. */
  save(state: unknown): void {
    this.#saved = { state };
    this.#before = null;
  }
}

/**
 * All that the rest of the simulator has to know about mutable states. Whatever it keeps as the state of a peer goes through
 * here before it is compared, saved or handed to the user; an immutable state is returned as it is.
 */

/** `peer` with immutable states. They are of another type then, and only `peer` itself reads them. */
export function withValues<S, M extends PeerMessage>(peer: CompletePeer<S, M>): CompletePeer<S, M> {
  if (peer.states === 'immutable') return peer;
  return new RememberedPeer(peer) as unknown as CompletePeer<S, M>;
}

/** The state as the peer made it. A mutable one is valid until the run goes on. */
export function ownState<S>(kept: S): S {
  return kept instanceof Memento ? (kept.state as S) : kept;
}

/** The state as data that can be compared. Throws RaftSimError E_USAGE if a mutable one cannot be saved. */
export function savedState(kept: unknown): unknown {
  return kept instanceof Memento ? kept.saved : kept;
}

/** Prepares to come back to a state. Throws RaftSimError E_USAGE if there is no way back. */
export function keepState(kept: unknown): void {
  if (kept instanceof Memento) kept.keep();
}
