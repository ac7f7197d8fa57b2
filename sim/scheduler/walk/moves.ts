/**
 * What can happen next in a walk, and the events by which it does. Each move returns null if it is not possible now, for a
 * walker to try another.
 *
 * A message waits on its link until a move delivers or loses it; what has arrived may arrive once more.
 */
import type {
  DiskError,
  OptionalInput,
  PeerId,
  PeerMessage,
  Us,
  Command,
  PeerRequest,
} from '../../../contract/peer.ts';
import { takeOut } from '../../../lib/take-out.ts';
import { commandOf, requestOf } from '../../node/clients.ts';
import {
  ANY_INCARNATION,
  disconnectEvent,
  EventKind,
  rescheduled,
  type SimEvent,
} from '../../node/events.ts';
import type { Node } from '../../node/node.ts';
import { below, draw, streamKey, another } from '../../random/choose.ts';
import type { Intervention } from '../../world/interventions.ts';
import { STEP_US, type Waiting } from '../../world/scheduler.ts';
import type { World } from '../../world/world.ts';
import {
  applyOf,
  canCapture,
  captureOf,
  failureOf,
  interventionOf,
  persistOf,
  timeoutOf,
} from '../named-events.ts';
import { requestsOf } from '../requests.ts';

/** So many of the messages that arrived last can arrive again. */
const REMEMBERED = 64;

export class Moves<S, M extends PeerMessage> {
  readonly world: World<S, M>;
  readonly size: number;
  /** Events chosen so far. */
  made = 0;
  /** Events so far, with those that follow from others at once. */
  private ticks = 0;
  offers: Offers<S, M>;
  private readonly stride: number;
  /** By link, oldest first. */
  private readonly links: SimEvent[][] = [];
  /** What arrived last, in a ring. */
  private readonly past: SimEvent[] = [];
  private arrivals = 0;

  constructor(world: World<S, M>) {
    this.world = world;
    this.size = world.size;
    this.offers = new Offers(world);
    this.stride = world.size + 1;
    for (let link = 0; link < this.stride * this.stride; link++) this.links.push([]);
  }

  node(id: PeerId): Node<S, M> {
    return this.world.nodes[id]!;
  }

  /** A message sets out. */
  add(event: SimEvent): void {
    this.links[event.envelope!.from * this.stride + event.node]!.push(event);
  }

  /** Takes over a run that another order has led so far. */
  takeOver({ arrived, offered }: Takeover): void {
    this.ticks = this.world.nowUs / STEP_US;
    this.offers = new Offers(this.world, offered);
    this.arrivals = this.past.push(...arrived.slice(-REMEMBERED));
  }

  /** All messages on their way, link by link, and those that may arrive again. */
  messages(): readonly Waiting[] {
    return [
      ...this.links.flat().map((event) => ({ event, again: false })),
      ...this.past.map((event) => ({ event, again: true })),
    ];
  }

  /**
   * The messages on a link that could arrive next, oldest first; none if the receiver is down. On connections it is the oldest
   * alone.
   */
  onLink(from: PeerId, to: PeerId): readonly SimEvent[] {
    const link = this.links[from * this.stride + to]!;
    if (link.length > 0 && !this.node(to).up) return NOTHING;
    const inFlight = this.world.network.connections?.inFlight;
    if (inFlight === undefined) return link;
    // Those before it were lost when the connection broke.
    while (link.length > 0 && !inFlight.isNext(link[0]!.envelope!)) takeOut(link, 0);
    return link.slice(0, 1);
  }

  /** The term that a message on its way claims; 0: none. */
  termOf(event: SimEvent): number {
    return event.envelope!.term;
  }

  /** How many messages have arrived that may do so again. */
  get remembered(): number {
    return this.past.length;
  }

  /** The message at `place` on the link arrives. */
  deliver(from: PeerId, to: PeerId, place: number): SimEvent | null {
    const event = this.onLink(from, to)[place];
    if (event === undefined || !this.node(to).up) return null;
    takeOut(this.links[from * this.stride + to]!, place);
    if (!this.isHeard(event)) return null;
    // Connections repeat nothing.
    if (this.world.network.connections === null) this.past[this.arrivals++ % REMEMBERED] = event;
    return rescheduled(event, this.nextUs());
  }

  /** Where a message that has arrived went; `which` is one of the {@link remembered}. */
  receiverOf(which: number): PeerId {
    return this.past[which]!.node;
  }

  /** A message that has arrived does so once more; `which` is one of the {@link remembered}. */
  deliverAgain(which: number): SimEvent | null {
    const event = this.past[which];
    if (event === undefined || !this.node(event.node).up || !this.isHeard(event)) return null;
    return rescheduled(event, this.nextUs());
  }

  /**
   * The message at `place` on the link is lost for good. That takes no event, unless it travels on a connection, which breaks
   * under it.
   */
  lose(from: PeerId, to: PeerId, place: number): SimEvent | null {
    const { connections } = this.world.network;
    if (connections === null) takeOut(this.links[from * this.stride + to]!, place);
    const breaks = connections?.inFlight.isUsed(from, to) === true;
    return breaks ? disconnectEvent(from, to, this.nextUs()) : null;
  }

  /** Whether the receiver is the incarnation that the message is meant for. */
  private isHeard({ incarnation, node }: SimEvent): boolean {
    return incarnation === ANY_INCARNATION || incarnation === this.node(node).incarnation;
  }

  /** A running timer runs out. */
  timeout(id: PeerId, slot: number): SimEvent | null {
    const node = this.node(id);
    if (!node.up || slot >= node.timers.names.length || !node.timers.isRunning(slot)) return null;
    return timeoutOf(node, slot, this.nextUs());
  }

  /** What was chosen before happens now; null if it was a timer, and has been stopped since. */
  again(event: SimEvent): SimEvent | null {
    if (event.kind === EventKind.Timer) return this.timeout(event.node, event.ordinal);
    return rescheduled(event, this.nextUs());
  }

  /**
   * Fires the timer that drives the protocol at a server: its flush timer if `prompt` (set with no
   * delay), else its heartbeat timer if it leads and its election timer if it does not.
   *
   * If no running timer declares that meaning, those without a meaning come first. The choice among
   * equal candidates is uniform, so neither the names nor the order of timers hide one from a walk.
   */
  runOut(id: PeerId, prompt: boolean): SimEvent | null {
    const { timers, view } = this.node(id);
    const wanted = prompt ? 'flush' : view.role === 'leader' ? 'heartbeat' : 'election';
    let chosen = -1;
    let bestRank = 0;
    let ties = 0;
    for (let slot = 0; slot < timers.names.length; slot++) {
      if (!timers.isRunning(slot) || timers.isPrompt(slot) !== prompt) continue;
      const meaning = timers.meanings[slot];
      const rank = meaning === wanted ? 3 : meaning === null ? 2 : 1;
      if (rank < bestRank) continue;
      ties = rank > bestRank ? 1 : ties + 1;
      bestRank = rank;
      if (ties === 1 || this.drawsTimer(slot, ties)) chosen = slot;
    }
    return chosen < 0 ? null : this.timeout(id, chosen);
  }

  /** True once in `oneIn`. It has its own stream, so that the walker's draws do not shift. */
  private drawsTimer(slot: number, oneIn: number): boolean {
    return below(draw(streamKey(this.world.seed, 'walk-timer', slot), this.ticks), oneIn) === 0;
  }

  /** The oldest unfinished write is durable. */
  persist(id: PeerId): SimEvent | null {
    const node = this.node(id);
    return node.up && node.disk.oldestToken !== 0 ? persistOf(node, this.nextUs()) : null;
  }

  /** The disk refuses all unfinished writes. */
  refuse(id: PeerId, reason: DiskError): SimEvent | null {
    const node = this.node(id);
    return node.up && node.disk.oldestToken !== 0 ? failureOf(node, reason, this.nextUs()) : null;
  }

  /** The service applies what it was handed. */
  apply(id: PeerId): SimEvent | null {
    const node = this.node(id);
    return node.up && node.service.busy ? applyOf(node, this.nextUs()) : null;
  }

  /** The service captures a snapshot. */
  capture(id: PeerId): SimEvent | null {
    const node = this.node(id);
    return node.up && canCapture(node) ? captureOf(node, this.nextUs()) : null;
  }

  /** A client offers a command; one time in four it, or an operator, asks for something else that the peer handles. */
  propose(id: PeerId): SimEvent | null {
    return this.node(id).up ? this.act(this.offers.command(id)) : null;
  }

  /** An operator, or a client, asks for something of this kind. */
  ask(id: PeerId, type: OptionalInput): SimEvent | null {
    return this.node(id).up ? this.act(this.offers.request(id, type)) : null;
  }

  /** A client or an operator asks for exactly this. */
  request(asked: Extract<Intervention, { kind: 'propose' | 'ask' }>): SimEvent | null {
    return this.node(asked.node).up ? this.act(asked) : null;
  }

  /** A process dies; what is left of its unfinished writes is drawn. */
  crash(id: PeerId): SimEvent | null {
    const node = this.node(id);
    if (!node.up) return null;
    const survival = this.world.injector.drawSurvival(node);
    return this.act({ kind: 'crash', node: id, survival });
  }

  restart(id: PeerId): SimEvent | null {
    if (this.node(id).up) return null;
    return this.act({ kind: 'boot', node: id });
  }

  private act(action: Intervention | null): SimEvent | null {
    return action && interventionOf(action, this.nextUs());
  }

  private nextUs(): Us {
    this.made++;
    return this.tick();
  }

  /** The moment of the next event. */
  tick(): Us {
    return ++this.ticks * STEP_US;
  }

  clone(): Moves<S, M> {
    const copy = new Moves(this.world);
    copy.made = this.made;
    copy.ticks = this.ticks;
    copy.offers = this.offers.clone();
    this.links.forEach((link, i) => copy.links[i]!.push(...link));
    copy.past.push(...this.past);
    copy.arrivals = this.arrivals;
    return copy;
  }
}

const NOTHING: readonly SimEvent[] = [];

/** What clients and operators ask for in a walk. */

export class Offers<S, M extends PeerMessage> {
  private readonly world: World<S, M>;
  /** Operations so far. */
  private count: number;

  constructor(world: World<S, M>, count = 0) {
    this.count = count;
    this.world = world;
  }

  /** A client offers a command; one time in four it, or an operator, asks for something else that the peer handles. */
  command(node: PeerId): Intervention {
    const { inputs } = this.world.peer;
    const word = this.next();
    if (inputs.length > 0 && below(word, 4) === 0) {
      const asked = this.drawn(node, inputs[below(another(word), inputs.length)]!, another(word));
      if (asked !== null) return asked;
    }
    const age = drawAge(this.world, this.count, another(word));
    return { kind: 'propose', node, command: commandOf(1, this.count - age) };
  }

  /** A new command of `client`, to be offered later and as often as one likes. */
  reserve(client: number): Command {
    return commandOf(client, ++this.count);
  }

  /** An operator, or a client, asks for something of this kind; null: there is nothing of it to ask for. */
  request(node: PeerId, type: OptionalInput): Intervention | null {
    return this.drawn(node, type, this.next());
  }

  private next(): number {
    return draw(streamKey(this.world.seed, 'walk-request'), ++this.count);
  }

  private drawn(node: PeerId, type: OptionalInput, word: number): Intervention | null {
    const request = drawRequest(type, this.world, node, commandOf(1, this.count), another(word));
    return request && { kind: 'ask', node, request };
  }

  clone(): Offers<S, M> {
    return new Offers(this.world, this.count);
  }
}

/** One of the requests of a type that a walk may come to, or any configuration; null: nobody asks for that. */
function drawRequest<S, M extends PeerMessage>(
  type: OptionalInput,
  world: Pick<World<S, M>, 'size'>,
  id: PeerId,
  operation: Command,
  word: number,
): PeerRequest | null {
  if (type !== 'reconfigure') {
    const requests = requestsOf(type, world, id, operation);
    return requests[below(word, requests.length)] ?? null;
  }
  const servers = Array.from({ length: world.size }, (_, i) => i + 1);
  // Two bits for each server: half of them vote, a quarter learns.
  const part = (server: PeerId): number => (word >>> (2 * (server - 1))) & 3;
  const voters = servers.filter((server) => part(server) < 2);
  const learners = servers.filter((server) => part(server) === 2);
  return voters.length === 0 ? null : { type, id: requestOf(operation), voters, learners };
}

/**
 * How many commands ago the next one was first offered: a client that had no answer asks again. That matters only if the cluster
 * does something for its clients.
 */
function drawAge<S, M extends PeerMessage>(
  { ledger }: World<S, M>,
  offered: number,
  word: number,
): number {
  if (ledger.history === null || below(word, 3) > 0) return 0;
  return Math.min(offered - 1, 1 + below(another(word), 3));
}

/** What a walk must know to continue a run from its middle. Timers, writes and services are known from the nodes. */

export interface Takeover {
  /** Walks from the same place differ by this number. */
  readonly variant: number;
  /** Messages on their way, oldest first, and what servers are about to be told. */
  readonly pending: readonly SimEvent[];
  /** Messages that may arrive again, oldest first. */
  readonly arrived: readonly SimEvent[];
  /** The walk's client numbers its commands from here on. */
  readonly offered: number;
}
