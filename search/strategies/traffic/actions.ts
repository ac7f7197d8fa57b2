/**
 * The actions of the traffic walk: requests of clients and operators, timeouts and faults.
 *
 * Many bugs need several actions in quick succession at one server, such as a read, a retry and a
 * late reply at a deposed leader. An action is therefore often followed at once by another at the
 * same server, and servers in an unusual state are chosen more often.
 */
import type { PeerId, PeerMessage, PeerRequest } from '../../../contract/peer.ts';
import { hasVote, isQuorum } from '../../../sim/check/quorum.ts';
import { mayEmptyDisk } from '../../../sim/faults/empty-disk.ts';
import { requestOf } from '../../../sim/node/clients.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Dice } from '../../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import type { Intervention } from '../../../sim/world/interventions.ts';
import type { Delays } from './delays.ts';

/** The actions and their relative frequencies. A walk may disable or favour an optional one. */
export const ACTIONS = [
  { name: 'elect', weight: 24, isOptional: false },
  { name: 'heartbeat', weight: 8, isOptional: false },
  { name: 'propose', weight: 16, isOptional: false },
  { name: 'restart', weight: 12, isOptional: false },
  { name: 'partition', weight: 4, isOptional: false },
  { name: 'read', weight: 10, isOptional: true },
  { name: 'retry', weight: 4, isOptional: true },
  { name: 'late', weight: 6, isOptional: true },
  { name: 'duplicate', weight: 3, isOptional: true },
  { name: 'reconfigure', weight: 4, isOptional: true },
  { name: 'transfer', weight: 2, isOptional: true },
  { name: 'replace', weight: 4, isOptional: true },
  { name: 'timeout', weight: 2, isOptional: true },
  { name: 'snapshot', weight: 4, isOptional: true },
  { name: 'crash', weight: 2, isOptional: true },
  { name: 'stall', weight: 2, isOptional: true },
] as const;

type Action = (typeof ACTIONS)[number]['name'];

/** The actions that may follow another at the same server. */
const FOLLOW_UPS: readonly Action[] = ['read', 'retry', 'late', 'duplicate', 'propose'];

type Request = Extract<Intervention, { readonly kind: 'propose' | 'ask' }>;

/** The number of recent requests that may be retried. */
const MAX_RETRIABLE = 12;

const CLIENTS = 3;

export class Actions {
  private readonly weights: readonly number[];
  private readonly total: number;
  private readonly dice: Dice;
  private readonly delays: Delays;
  /** The most recent requests, oldest first. */
  private requests: readonly Request[] = [];
  /** The server at which the next action happens at once, or 0. */
  private focus: PeerId = 0;

  constructor(weights: readonly number[], dice: Dice, delays: Delays) {
    this.weights = weights;
    this.total = weights.reduce((sum, weight) => sum + weight, 0);
    this.dice = dice;
    this.delays = delays;
  }

  get hasFollowUp(): boolean {
    return this.focus !== 0;
  }

  /** Takes a random action. Returns null if it was impossible or needs no event. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { dice, focus } = this;
    const action =
      focus === 0 ? ACTIONS[dice.weighed(this.weights, this.total)]!.name : dice.pick(FOLLOW_UPS);
    const event = this.take(moves, action, focus);
    const server = event?.node ?? focus;
    const continues =
      server !== 0 && (this.isDeposed(moves, server) ? !this.oneIn(4) : this.oneIn(6));
    this.focus = continues && action !== 'elect' ? server : 0;
    return event;
  }

  private take<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    action: Action,
    focus: PeerId,
  ): SimEvent | null {
    const { dice, delays } = this;
    const anyone = 1 + dice.below(moves.size);
    const leader = this.someLeader(moves, anyone);
    const server = focus || (leader === 0 || this.oneIn(2) ? anyone : leader);
    const client = focus || (leader === 0 || this.oneIn(5) ? anyone : leader);
    switch (action) {
      case 'elect':
        return this.elect(moves, anyone);
      case 'heartbeat':
        return leader === 0 ? null : moves.runOut(leader, false);
      case 'propose': {
        const command = moves.offers.reserve(1 + dice.below(CLIENTS));
        return leader === 0 ? null : this.send(moves, { kind: 'propose', node: client, command });
      }
      case 'read':
        return leader === 0 ? null : this.ask(moves, client, { type: 'read', id: newId(moves) });
      case 'retry':
        return this.retry(moves, client);
      case 'late':
      case 'duplicate':
        return delays.deliverLate(moves, dice, server, action === 'duplicate');
      case 'reconfigure':
        return leader === 0 ? null : this.reconfigure(moves, client, 1 + dice.below(moves.size));
      case 'transfer': {
        const to = 1 + dice.below(moves.size);
        return leader === 0 ? null : this.ask(moves, client, { type: 'transfer', to });
      }
      case 'replace':
        if (!mayEmptyDisk(moves.world, anyone)) return null;
        return moves.crash(anyone) ?? moves.restartEmpty(anyone);
      case 'timeout':
        return this.anyTimeout(moves, server);
      case 'snapshot':
        return moves.capture(server);
      case 'crash':
        return moves.crash(server);
      case 'restart':
        return (this.oneIn(2) ? moves.restartEmpty(anyone) : null) ?? moves.restart(anyone);
      case 'partition':
        this.partition(moves, server);
        return null;
      case 'stall':
        delays.slowDisk = this.oneIn(3) ? server : 0;
        delays.slowService = this.oneIn(3) ? server : 0;
        return null;
    }
  }

  private oneIn(n: number): boolean {
    return this.dice.below(n) === 0;
  }

  /** Returns the first server from `start` on that believes that it leads, or 0. */
  private someLeader<S, M extends PeerMessage>(moves: Moves<S, M>, start: PeerId): PeerId {
    for (let i = 0; i < moves.size; i++) {
      const { id, up, view } = moves.node(1 + ((start - 1 + i) % moves.size));
      if (up && view.role === 'leader') return id;
    }
    return 0;
  }

  /** Whether a server still leads although a successor has committed more than it has. */
  private isDeposed<S, M extends PeerMessage>(moves: Moves<S, M>, id: PeerId): boolean {
    const { up, view } = moves.node(id);
    const { newestLeaderTerm, committedIndex } = moves.world.ledger;
    const isBehind = view.term < newestLeaderTerm && view.commitIndex < committedIndex;
    return up && view.role === 'leader' && isBehind;
  }

  /** Times out a server that hears from no leader, mostly one that can reach a quorum. */
  private elect<S, M extends PeerMessage>(moves: Moves<S, M>, id: PeerId): SimEvent | null {
    const { delays } = this;
    const node = moves.node(id);
    if (!node.up || node.view.role === 'leader') return null;
    for (let other = 1; other <= moves.size; other++) {
      const { up, view } = moves.node(other);
      if (!up || view.role !== 'leader' || delays.isBlocked(other, id)) continue;
      // A leader with an older term learns of the newer one from the reply to its heartbeat.
      return view.term < node.view.term && this.oneIn(4) ? moves.runOut(other, false) : null;
    }
    const reaches = (other: PeerId): boolean =>
      moves.node(other).up && !delays.isBlocked(id, other) && !delays.isBlocked(other, id);
    const mayWin = hasVote(node) && isQuorum(node.configuration, reaches);
    return mayWin || this.oneIn(8) ? moves.runOut(id, false) : null;
  }

  /** Fires any timer, which may abort an operation or start a needless election. */
  private anyTimeout<S, M extends PeerMessage>(moves: Moves<S, M>, id: PeerId): SimEvent | null {
    const { timers } = moves.node(id);
    const running = timers.names.map((_, slot) => slot).filter((slot) => timers.isRunning(slot));
    return running.length === 0 ? null : moves.timeout(id, this.dice.pick(running));
  }

  /** Replaces the partition: by none, by one that cuts off `server`, or by random links. */
  private partition<S, M extends PeerMessage>(moves: Moves<S, M>, server: PeerId): void {
    const { dice, delays } = this;
    const shape = dice.pick(['none', 'none', 'alone', 'alone', 'halves', 'deaf', 'mute', 'links']);
    const side = (1 << server) | (shape === 'halves' ? dice.below(2 << moves.size) : 0);
    const isInside = (id: PeerId): boolean => ((side >> id) & 1) === 1;
    const blocks = (from: PeerId, to: PeerId): boolean => {
      if (shape === 'none') return false;
      if (shape === 'links') return this.oneIn(3);
      if (shape === 'deaf' || shape === 'mute') return (shape === 'deaf' ? to : from) === server;
      return isInside(from) !== isInside(to);
    };
    delays.partition(moves, blocks, this.oneIn(4));
  }

  /** Requests another role for `subject`, or sometimes any membership at all. */
  private reconfigure<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    at: PeerId,
    subject: PeerId,
  ): SimEvent | null {
    if (!moves.world.peer.inputs.includes('reconfigure')) return null;
    if (this.oneIn(4)) return moves.ask(at, 'reconfigure');
    const { configuration } = moves.node(at);
    const roles = (['voters', 'learners', 'none'] as const).filter(
      (each) => each === 'none' || !configuration[each].includes(subject),
    );
    const role = this.dice.pick(roles);
    const listOf = (each: 'voters' | 'learners'): PeerId[] =>
      [
        ...configuration[each].filter((id) => id !== subject),
        ...(each === role ? [subject] : []),
      ].toSorted((a, b) => a - b);
    const [voters, learners] = [listOf('voters'), listOf('learners')];
    if (voters.length === 0) return null;
    return this.ask(moves, at, { type: 'reconfigure', id: newId(moves), voters, learners });
  }

  /** Repeats a recent request at `node`, preferably one that went there before. */
  private retry<S, M extends PeerMessage>(moves: Moves<S, M>, node: PeerId): SimEvent | null {
    const own = this.requests.filter((each) => each.node === node);
    const among = own.length === 0 || this.oneIn(3) ? this.requests : own;
    return among.length === 0 ? null : moves.request({ ...this.dice.pick(among), node });
  }

  private ask<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    node: PeerId,
    request: PeerRequest,
  ): SimEvent | null {
    if (!moves.world.peer.inputs.includes(request.type)) return null;
    return this.send(moves, { kind: 'ask', node, request });
  }

  private send<S, M extends PeerMessage>(moves: Moves<S, M>, request: Request): SimEvent | null {
    const event = moves.request(request);
    if (event !== null) this.requests = [...this.requests.slice(1 - MAX_RETRIABLE), request];
    return event;
  }

  clone(dice: Dice, delays: Delays): Actions {
    const copy = new Actions(this.weights, dice, delays);
    copy.requests = this.requests;
    copy.focus = this.focus;
    return copy;
  }
}

function newId<S, M extends PeerMessage>({ offers }: Moves<S, M>): string {
  return requestOf(offers.reserve(1));
}
