/**
 * The uniform walk is the baseline for all other strategies. It draws the kind of the next event by
 * fixed weights, and its target uniformly. It is kept simple and unchanged.
 */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import { threshold } from '../../sim/random/choose.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import type { Dice } from '../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../sim/scheduler/walk/moves.ts';
import { registerWalker, type Walker } from '../../sim/scheduler/walk/walker.ts';
import type { WalkerPlan } from '../../sim/schedule/schedule.ts';
import type { Strategy } from './strategy.ts';
import { drawWorld, walkOf } from './world.ts';

/** The kinds of move and their weights. */
export const MOVE_WEIGHTS = {
  /** A message arrives. */
  deliver: 100,
  /** A message arrives again. */
  again: 4,
  /** A message is lost, or a connection. */
  lose: 8,
  /** A write is durable. */
  persist: 60,
  /** A service applies. */
  apply: 30,
  /** A zero-delay timer fires. */
  prompt: 40,
  /** A leader's timer fires. */
  heartbeat: 5,
  /** Any other server's timer fires. */
  election: 2,
  propose: 5,
  capture: 1,
  crash: 1,
  restart: 4,
} as const;

export type MoveKind = keyof typeof MOVE_WEIGHTS;

export const MOVE_KINDS = Object.keys(MOVE_WEIGHTS) as readonly MoveKind[];

/** The parameters of one walk. Serializable as JSON. */
export interface UniformPlan extends WalkerPlan {
  readonly kind: 'uniform';
  /** In the order of MOVE_KINDS. */
  readonly weights: readonly number[];
  /** The probability that a link delivers its oldest message instead of a random one. */
  readonly inOrderPpm: number;
}

/** With more timers than this, half of the choices go by meaning, to keep elections frequent. */
const FEW_TIMERS = 8;

/** A walk ends after this many impossible moves in a row. */
const TRIES = 10_000;

export const BASE_PLAN: UniformPlan = {
  kind: 'uniform',
  weights: MOVE_KINDS.map((kind) => MOVE_WEIGHTS[kind]),
  inOrderPpm: 800_000,
};

export const uniform: Strategy = {
  name: 'uniform',
  description: 'a random walk with a fixed weight for each kind of event',
  faults: ['crash', 'write-lost', 'write-torn', 'lost-for-good'],
  draw: (seed, peers) => walkOf(drawWorld(seed, peers), BASE_PLAN),
};

/** Caches {@link kindsOf}. Plans share a few lists of weights. */
const KINDS = new WeakMap<readonly number[], Uint8Array>();

/** Returns a lookup table in which each index into MOVE_KINDS appears as often as its weight. */
function kindsOf(weights: readonly number[]): Uint8Array {
  return KINDS.getOrInsertComputed(weights, () =>
    Uint8Array.from(weights.flatMap((weight, kind) => Array.from({ length: weight }, () => kind))),
  );
}

function numberOf(kind: MoveKind): number {
  return MOVE_KINDS.indexOf(kind);
}

// An event takes about ten attempts. Comparing names instead of numbers would be 20 % slower.
const DELIVER = numberOf('deliver');
const AGAIN = numberOf('again');
const LOSE = numberOf('lose');
const PERSIST = numberOf('persist');
const APPLY = numberOf('apply');
const PROMPT = numberOf('prompt');
const HEARTBEAT = numberOf('heartbeat');
const ELECTION = numberOf('election');
const PROPOSE = numberOf('propose');
const CAPTURE = numberOf('capture');
const CRASH = numberOf('crash');

export class UniformWalker implements Walker {
  private readonly plan: UniformPlan;
  private readonly dice: Dice;
  /** The lookup table from {@link kindsOf}. It is read on every attempt, so it must be fast. */
  private readonly kinds: Uint8Array;
  private readonly inOrder: number;

  constructor(plan: UniformPlan, dice: Dice) {
    this.plan = plan;
    this.dice = dice;
    this.kinds = kindsOf(plan.weights);
    this.inOrder = threshold(plan.inOrderPpm);
  }

  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { dice, kinds } = this;
    for (let tries = 0; tries < TRIES; tries++) {
      const event = this.move(moves, kinds[dice.below(kinds.length)]!);
      if (event !== null) return event;
    }
    return null;
  }

  private move<S, M extends PeerMessage>(moves: Moves<S, M>, kind: number): SimEvent | null {
    const { dice } = this;
    if (kind === AGAIN) {
      return moves.remembered === 0 ? null : moves.deliverAgain(dice.below(moves.remembered));
    }
    const id = this.anyone(moves);
    switch (kind) {
      case DELIVER:
      case LOSE:
        return this.message(moves, kind, id);
      case PERSIST:
        return moves.persist(id);
      case APPLY:
        return moves.apply(id);
      case PROMPT:
      case HEARTBEAT:
      case ELECTION:
        return this.timeout(moves, kind, id);
      case PROPOSE:
        return moves.propose(id);
      case CAPTURE:
        return moves.capture(id);
      case CRASH:
        return moves.crash(id);
      default:
        return moves.restart(id);
    }
  }

  private message<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    kind: number,
    from: PeerId,
  ): SimEvent | null {
    const { dice } = this;
    const to = this.anyone(moves);
    const { length } = moves.onLink(from, to);
    if (length === 0) return null;
    if (kind === DELIVER) {
      const place = dice.happens(this.inOrder) ? 0 : dice.below(length);
      return moves.deliver(from, to, place);
    }
    return moves.lose(from, to, dice.below(length));
  }

  private anyone<S, M extends PeerMessage>(moves: Moves<S, M>): PeerId {
    return 1 + this.dice.below(moves.size);
  }

  private timeout<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    kind: number,
    id: PeerId,
  ): SimEvent | null {
    const { timers, view, up } = moves.node(id);
    if (!up || timers.names.length === 0) return null;
    const slot = this.dice.below(timers.names.length);
    const prompt = kind === PROMPT;
    if (!prompt && (view.role === 'leader') !== (kind === HEARTBEAT)) return null;
    if (timers.names.length > FEW_TIMERS && this.dice.below(2) === 0)
      return moves.runOut(id, prompt);
    return timers.isPrompt(slot) === prompt ? moves.timeout(id, slot) : null;
  }

  clone(): UniformWalker {
    return new UniformWalker(this.plan, this.dice.clone());
  }
}

registerWalker<UniformPlan>('uniform', (plan, dice) => new UniformWalker(plan, dice));
