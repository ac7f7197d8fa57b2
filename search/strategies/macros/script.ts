/**
 * The queue of steps that macros have planned. Each step expands to single moves, and a step that
 * is impossible when its turn comes is skipped.
 */
import {
  NONE,
  type Command,
  type OptionalInput,
  type PeerId,
  type PeerMessage,
} from '../../../contract/peer.ts';
import { threshold } from '../../../sim/random/choose.ts';
import { hasVote } from '../../../sim/check/quorum.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Dice } from '../../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import { ballot } from './elections.ts';
import {
  isPreVotePending,
  preVote,
  countOn,
  firstAwaited,
  deliverOwn,
  isAuxiliary,
} from './protocol-messages.ts';

export type Step =
  /** The heartbeat timer of a leader fires, or the election timer of another server. */
  | { readonly do: 'timeout'; readonly at: PeerId }
  | { readonly do: 'propose'; readonly at: PeerId }
  /** A client offers this command, for the first time or again. */
  | { readonly do: 'offer'; readonly at: PeerId; readonly command: Command }
  /** A read, a membership change or a transfer is requested, with random arguments. */
  | { readonly do: 'ask'; readonly at: PeerId; readonly for: OptionalInput }
  /** An operator wants `to` to lead. */
  | { readonly do: 'transfer'; readonly at: PeerId; readonly to: PeerId }
  | { readonly do: 'capture'; readonly at: PeerId }
  | { readonly do: 'crash'; readonly at: PeerId }
  | { readonly do: 'restart'; readonly at: PeerId }
  /** A zero-delay timer fires, so that the server sends its batched messages. */
  | { readonly do: 'flush'; readonly at: PeerId }
  /** The server finishes its local work: zero-delay timers, writes, and usually applying. */
  | { readonly do: 'settle'; readonly at: PeerId }
  /** The newest message on a link arrives, or occasionally an older one. */
  | { readonly do: 'deliverNewest'; readonly from: PeerId; readonly to: PeerId }
  /** A random message on a link arrives. */
  | { readonly do: 'deliverRandom'; readonly from: PeerId; readonly to: PeerId }
  /** This many messages on a link arrive, oldest first. */
  | { readonly do: 'drain'; readonly from: PeerId; readonly to: PeerId; readonly count: number }
  /** A message from any sender arrives at a server, preferably one from an earlier term. */
  | { readonly do: 'late'; readonly at: PeerId }
  /** A message arrives at a server again. */
  | { readonly do: 'again'; readonly at: PeerId }
  /** The server's election timer fires until its term is higher than those of the voters. */
  | {
      readonly do: 'raiseTerm';
      readonly at: PeerId;
      readonly voters: readonly PeerId[];
      /** The number of pre-vote rounds so far. Default: 0. */
      readonly asked?: number;
    }
  /** The server requests votes again, unless it has become leader. */
  | { readonly do: 'retryElection'; readonly at: PeerId; readonly voters: readonly PeerId[] };

/** The probabilities that shape the steps of one walk. */
export interface ScriptHabits {
  /** The probability that an older message arrives instead of the newest. */
  readonly stalePpm: number;
  /** The probability that `settle` leaves the service's work pending. */
  readonly unappliedPpm: number;
  /** The probability that `settle` ends with a snapshot. */
  readonly capturePpm: number;
}

/** The maximum number of queued steps, which keeps macros from piling up. */
const MAX_STEPS = 200;

/** A server that has failed this many pre-votes is unlikely to win one soon. */
const MAX_PRE_VOTES = 2;

export class Script {
  /** A stack: the next step is the last element. */
  private steps: Step[] = [];
  private readonly dice: Dice;
  private readonly stale: number;
  private readonly unapplied: number;
  private readonly capture: number;

  constructor(dice: Dice, { stalePpm, unappliedPpm, capturePpm }: ScriptHabits) {
    this.dice = dice;
    this.stale = threshold(stalePpm);
    this.unapplied = threshold(unappliedPpm);
    this.capture = threshold(capturePpm);
  }

  get isEmpty(): boolean {
    return this.steps.length === 0;
  }

  /** Queues steps ahead of all others. Drops them if the queue would be too long. */
  add(steps: readonly Step[]): void {
    if (this.steps.length + steps.length > MAX_STEPS) return;
    for (let i = steps.length - 1; i >= 0; i--) this.steps.push(steps[i]!);
  }

  /** The event of the next step that is possible; null at the end of the script. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    for (;;) {
      const step = this.steps.pop();
      if (step === undefined) return null;
      const event = this.eventOf(moves, step);
      if (event !== null) return event;
    }
  }

  private eventOf<S, M extends PeerMessage>(moves: Moves<S, M>, step: Step): SimEvent | null {
    switch (step.do) {
      case 'timeout':
        return this.unblock(moves, step) ?? moves.runOut(step.at, false);
      case 'flush':
        return moves.runOut(step.at, true);
      case 'propose':
        return moves.propose(step.at);
      case 'offer':
        return moves.request({ kind: 'propose', node: step.at, command: step.command });
      case 'ask':
        return moves.ask(step.at, step.for);
      case 'transfer':
        return moves.request({
          kind: 'ask',
          node: step.at,
          request: { type: 'transfer', to: step.to },
        });
      case 'capture':
        return moves.capture(step.at);
      case 'crash':
        return this.unblock(moves, step, 3) ?? moves.crash(step.at);
      case 'restart':
        return moves.restart(step.at);
      case 'settle':
        return this.settle(moves, step);
      case 'deliverNewest':
        return this.deliverNewest(moves, step.from, step.to);
      case 'deliverRandom': {
        const length = countOn(moves, step.from, step.to);
        return deliverOwn(moves, step.from, step.to, length === 0 ? 0 : this.dice.below(length));
      }
      case 'drain': {
        const event = deliverOwn(moves, step.from, step.to, 0);
        if (event !== null && step.count > 1) {
          const { from, to, count } = step;
          this.steps.push({ do: 'drain', from, to, count: count - 1 });
        }
        return event;
      }
      case 'late':
        return this.late(moves, step.at);
      case 'again':
        return this.again(moves, step.at);
      case 'raiseTerm':
        return this.unblock(moves, step) ?? this.raiseTerm(moves, step);
      case 'retryElection':
        if (moves.node(step.at).view.role !== 'leader') this.add(ballot(step.at, step.voters));
        return null;
    }
  }

  /**
   * Completes a write for which a peer that makes calls is waiting, and puts `step` back. With
   * `stopsOneIn`, a sequence of writes may stop at any of them.
   */
  private unblock<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    step: Extract<Step, { at: PeerId }>,
    stopsOneIn = 0,
  ): SimEvent | null {
    if (moves.world.peer.adapterTraits?.isBlocking !== true) return null;
    const event =
      stopsOneIn > 0 && this.dice.below(stopsOneIn) === 0 ? null : moves.persist(step.at);
    if (event !== null) this.steps.push(step);
    return event;
  }

  private raiseTerm<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    step: Extract<Step, { do: 'raiseTerm' }>,
  ): SimEvent | null {
    const { role, term } = moves.node(step.at).view;
    const isNewest = step.voters.every((voter) => {
      const { view } = moves.node(voter);
      // A term and a vote that take separate writes may be parted by a crash.
      const mayVote = moves.world.peer.adapterTraits?.isBlocking === true && view.votedFor === NONE;
      return view.term < term || (mayVote && view.term === term);
    });
    if (role === 'leader' || (role === 'candidate' && isNewest)) return null;
    const { asked = 0, at, voters } = step;
    const supporters = voters.filter((voter) => isPreVotePending(moves, at, voter));
    if (supporters.length > 0) {
      if (asked === MAX_PRE_VOTES) return null;
      this.add([
        ...preVote(moves, at, supporters),
        { do: 'raiseTerm', at, voters, asked: asked + 1 },
      ]);
      return null;
    }
    const event = moves.runOut(step.at, false);
    // A non-voter never starts an election, so retrying would loop forever.
    if (event !== null && hasVote(moves.node(step.at))) this.steps.push(step);
    return event;
  }

  private settle<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    step: Extract<Step, { do: 'settle' }>,
  ): SimEvent | null {
    const { at } = step;
    const event = moves.runOut(at, true) ?? moves.persist(at) ?? this.applied(moves, at);
    if (event !== null) {
      this.steps.push(step);
      return event;
    }
    return this.dice.happens(this.capture) ? moves.capture(at) : null;
  }

  private applied<S, M extends PeerMessage>(moves: Moves<S, M>, at: PeerId): SimEvent | null {
    return this.dice.happens(this.unapplied) ? null : moves.apply(at);
  }

  private deliverNewest<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    from: PeerId,
    to: PeerId,
  ): SimEvent | null {
    const length = countOn(moves, from, to);
    if (length === 0) return deliverOwn(moves, from, to, 0);
    if (this.dice.happens(this.stale)) return deliverOwn(moves, from, to, this.dice.below(length));
    if (moves.world.peer.adapterTraits?.isBlocking !== true)
      return deliverOwn(moves, from, to, length - 1);
    const link = moves.onLink(from, to);
    const place = firstAwaited(moves, link);
    if (place < link.length - 1) this.steps.push({ do: 'deliverNewest', from, to });
    return moves.deliver(from, to, place);
  }

  private late<S, M extends PeerMessage>(moves: Moves<S, M>, at: PeerId): SimEvent | null {
    const { term } = moves.node(at).view;
    let any: readonly [PeerId, number] | null = null;
    let stale: readonly [PeerId, number] | null = null;
    let seen = 0;
    let staleSeen = 0;
    for (let from = 1; from <= moves.size; from++) {
      const link = moves.onLink(from, at);
      for (let place = 0; place < link.length; place++) {
        if (isAuxiliary(moves, link[place]!)) continue;
        if (this.dice.below(++seen) === 0) any = [from, place];
        if (moves.termOf(link[place]!) < term && this.dice.below(++staleSeen) === 0)
          stale = [from, place];
      }
    }
    const chosen = this.dice.below(2) === 0 ? any : (stale ?? any);
    return chosen === null ? null : moves.deliver(chosen[0], at, chosen[1]);
  }

  private again<S, M extends PeerMessage>(moves: Moves<S, M>, at: PeerId): SimEvent | null {
    const count = moves.remembered;
    const first = count === 0 ? 0 : this.dice.below(count);
    for (let i = 0; i < count; i++) {
      const which = (first + i) % count;
      if (moves.receiverOf(which) === at) return moves.deliverAgain(which);
    }
    return null;
  }

  copyInto(copy: Script): void {
    copy.steps = this.steps.slice();
  }
}
