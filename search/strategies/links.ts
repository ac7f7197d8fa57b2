/**
 * A walk in which each link has a priority and the next message comes from the highest one, so some
 * links starve while others run ahead. This is PCT (Burckhardt et al., ASPLOS 2010), where a thread
 * is a directed link or a server's disk and service. At `depth` random points in a run, the running
 * thread drops to the lowest priority.
 *
 * In a variant, each message gets a random priority when it is sent. When a message is delivered,
 * the other messages to the same server get new priorities. This is partial order sampling (Yuan et
 * al., CAV 2018).
 *
 * Timers, proposals and crashes are not threads. They happen at random, as in the uniform walk.
 */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import { Sequence, threshold } from '../../sim/random/choose.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import type { Dice } from '../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../sim/scheduler/walk/moves.ts';
import { removeAt } from '../../lib/arrays.ts';
import { registerWalker, type Walker } from '../../sim/scheduler/walk/walker.ts';
import type { WalkerPlan } from '../../sim/schedule/schedule.ts';
import type { Strategy } from './strategy.ts';
import { BASE_PLAN, MOVE_KINDS, UniformWalker, type UniformPlan } from './uniform.ts';
import { drawWorld, WALK_EVENTS, walkOf } from './world.ts';

/** The parameters of one walk. Serializable as JSON. */
export interface LinksPlan extends WalkerPlan {
  readonly kind: 'links';
  /** Moves that priorities do not decide. */
  readonly outside: UniformPlan;
  /** The probability that the next move is one of those. */
  readonly outsidePpm: number;
  /** The moves before which the running thread drops to the lowest priority, ascending. */
  readonly changes: readonly number[];
  /** Whether each message has its own priority. */
  readonly perMessage: boolean;
}

const INTERNAL: ReadonlySet<string> = new Set(['deliver', 'persist', 'apply', 'prompt']);

/** The uniform walk, without the moves that priorities decide. */
const OUTSIDE: UniformPlan = {
  ...BASE_PLAN,
  weights: MOVE_KINDS.map((kind, i) => (INTERNAL.has(kind) ? 0 : BASE_PLAN.weights[i]!)),
};

/** The maximum number of priority changes. Most known bugs need fewer than four. */
const MAX_DEPTH = 8;

export const links: Strategy = {
  name: 'links',
  description: 'a walk that delivers by link priority (PCT) or message priority (POS)',
  faults: ['crash', 'write-lost', 'write-torn', 'lost-for-good'],
  draw: (seed, peers) => {
    const draw = new Sequence(seed, 'links');
    const depth = draw.int(1, MAX_DEPTH);
    const changes = Array.from({ length: depth }, () => draw.int(1, WALK_EVENTS));
    const plan: LinksPlan = {
      kind: 'links',
      outside: OUTSIDE,
      outsidePpm: draw.pick([30_000, 80_000, 150_000]),
      changes: changes.sort((a, b) => a - b),
      perMessage: draw.chance(500_000),
    };
    return walkOf(drawWorld(seed, peers), plan);
  },
};

/** A thread: the messages of a link, or the disk and service of a server (`from` equals `to`). */
interface Thread {
  readonly from: PeerId;
  readonly to: PeerId;
  /** Higher goes first. */
  readonly priority: number;
}

export class LinksWalker implements Walker {
  private readonly plan: LinksPlan;
  private readonly dice: Dice;
  private readonly size: number;
  private readonly outside: UniformWalker;
  private readonly outsideLimit: number;
  /** Sorted by descending priority, or by server ids if priorities are per message. */
  private readonly threads: Thread[];
  /** The priority of each message by ordinal, if priorities are per message. */
  private ranks: number[] = [];
  private changed = 0;
  private lowest = -1;

  /** If `threads` is omitted, their priorities are random. */
  constructor(plan: LinksPlan, dice: Dice, size: number, threads?: Thread[]) {
    this.plan = plan;
    this.dice = dice;
    this.size = size;
    this.outside = new UniformWalker(plan.outside, dice);
    this.outsideLimit = threshold(plan.outsidePpm);
    this.threads = threads ?? drawThreads(dice, size);
    if (!plan.perMessage) this.threads.sort((a, b) => b.priority - a.priority);
  }

  onSend(event: SimEvent): void {
    if (this.plan.perMessage) this.ranks[event.ordinal] = this.dice.below(RANKS);
  }

  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    if (this.dice.happens(this.outsideLimit)) return this.outside.next(moves);
    return this.nextByPriority(moves) ?? this.outside.next(moves);
  }

  /** The move of the thread with the highest priority; null if no thread has one. */
  private nextByPriority<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { threads } = this;
    const { changes, perMessage } = this.plan;
    for (;;) {
      const place = perMessage ? this.highestOfMessages(moves) : this.highest(moves);
      if (place < 0) return null;
      const { from, to } = threads[place]!;
      if (this.changed < changes.length && moves.made >= changes[this.changed]!) {
        this.changed++;
        const behind = { from, to, priority: this.lowest-- };
        if (perMessage) threads[place] = behind;
        else {
          removeAt(threads, place);
          threads.push(behind);
        }
        continue;
      }
      const event = from === to ? localMove(moves, to) : this.arrival(moves, from, to);
      if (event !== null) return event;
    }
  }

  /** The index of the first thread that has a move; -1 if none has. */
  private highest<S, M extends PeerMessage>(moves: Moves<S, M>): number {
    const { threads } = this;
    for (let place = 0; place < threads.length; place++) {
      const { from, to } = threads[place]!;
      if (from === to ? isBusy(moves, to) : moves.onLink(from, to).length > 0) return place;
    }
    return -1;
  }

  /** Like {@link highest}, but a link has the highest priority of its messages. */
  private highestOfMessages<S, M extends PeerMessage>(moves: Moves<S, M>): number {
    const { threads, ranks } = this;
    let best = -1;
    let highest = -Infinity;
    for (let place = 0; place < threads.length; place++) {
      const { from, to, priority } = threads[place]!;
      if (from === to) {
        if (priority <= highest || !isBusy(moves, to)) continue;
        best = place;
        highest = priority;
      } else {
        const link = moves.onLink(from, to);
        for (let i = 0; i < link.length; i++) {
          const rank = ranks[link[i]!.ordinal]!;
          if (rank <= highest) continue;
          best = place;
          highest = rank;
        }
      }
    }
    return best;
  }

  /** Returns the position on a link of the message to deliver next. */
  private placeOf<S, M extends PeerMessage>(moves: Moves<S, M>, from: number, to: number): number {
    if (!this.plan.perMessage) return 0;
    const { ranks } = this;
    const link = moves.onLink(from, to);
    let best = 0;
    for (let place = 1; place < link.length; place++) {
      if (ranks[link[place]!.ordinal]! > ranks[link[best]!.ordinal]!) best = place;
    }
    return best;
  }

  private arrival<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    from: number,
    to: number,
  ): SimEvent | null {
    const place = this.placeOf(moves, from, to);
    const event = moves.deliver(from, to, place);
    if (this.plan.perMessage && event !== null) this.race(moves, to);
    return event;
  }

  /** Gives new priorities to the messages that raced with the delivered one. */
  private race<S, M extends PeerMessage>(moves: Moves<S, M>, to: number): void {
    for (let from = 1; from <= this.size; from++) {
      for (const { ordinal } of moves.onLink(from, to)) {
        this.ranks[ordinal] = this.dice.below(RANKS);
      }
    }
  }

  clone(): LinksWalker {
    const dice = this.dice.clone();
    const copy = new LinksWalker(this.plan, dice, this.size, this.threads.slice());
    copy.ranks = this.ranks.slice();
    copy.changed = this.changed;
    copy.lowest = this.lowest;
    return copy;
  }
}

const RANKS = 1 << 30;

function drawThreads(dice: Dice, size: number): Thread[] {
  const threads: Thread[] = [];
  for (let from = 1; from <= size; from++) {
    for (let to = 1; to <= size; to++) threads.push({ from, to, priority: dice.below(RANKS) });
  }
  return threads;
}

function isBusy(moves: Moves, id: number): boolean {
  const { up, disk, service, timers } = moves.node(id);
  if (!up) return false;
  if (disk.oldestToken !== 0 || service.busy) return true;
  for (let slot = 0; slot < timers.names.length; slot++) {
    if (timers.isRunning(slot) && timers.isPrompt(slot)) return true;
  }
  return false;
}

function localMove(moves: Moves, id: number): SimEvent | null {
  return moves.runOut(id, true) ?? moves.persist(id) ?? moves.apply(id);
}

registerWalker<LinksPlan>('links', (plan, dice, size) => new LinksWalker(plan, dice, size));
