/**
 * A network of connections, one between any two servers, as TCP gives them. While a connection stands, it loses nothing and keeps
 * the order of both directions. When it breaks, all that is on its way is lost in both directions, and both ends are told: the
 * peer gets `sendFailed`, if it declares that. The next message opens a new connection.
 *
 * A connection breaks
 * - when either server restarts;
 * - some time after a server crashed or a partition began, if there is anything that does not get through;
 * - by chance: a message that would be lost takes the connection with it.
 * While either server stands still, its connections stand, as its operating system answers for it.
 *
 * Both ends learn of a break in the same instant, so neither sends anything into a connection that the other knows to be
 * dead. Not modelled: the handshake, flow control, connections in one direction, several connections between two servers.
 */
import type { OptionalInput, PeerId, Us } from '../../contract/peer.ts';
import { another, between, draw, happens, streamKey, type Seed } from '../random/choose.ts';
import { faultNamed } from '../coverage/tally.ts';
import type { Envelope } from '../node/envelope.ts';
import {
  ANY_INCARNATION,
  arrivalOf,
  disconnectEvent,
  endsOf,
  EventKind,
  nodeEvent,
  type SimEvent,
} from '../node/events.ts';
import type { NetworkConfig } from '../schedule/config.ts';
import { InFlight } from './in-flight.ts';
import { Network, type Fate, type Surroundings } from './network.ts';
import type { Kinds } from './streams.ts';

const DISCONNECT = faultNamed('disconnect');
const MESSAGE_LOST = faultNamed('message-lost');
const MESSAGE_CLOGGED = faultNamed('message-clogged');
const MESSAGE_CUT = faultNamed('message-cut');

/** The longest time for which a connection holds on to what does not get through. Real ones take minutes; runs last seconds. */
const PATIENCE_MAX_US: Us = 1_000_000;

/** Before everything else that happens in the same instant: who is told of a break is told at once. */
const FIRST = -1;

/** The connection between two servers broke, and so many messages were lost with it, in both directions. */
export interface Disconnected {
  readonly kind: 'disconnected';
  readonly node: PeerId;
  readonly other: PeerId;
  readonly lost: number;
}

/** What connections need to know of the world around them. */
export interface Ends extends Surroundings {
  readonly config: { readonly network: NetworkConfig };
  readonly seed: Seed;
  readonly size: number;
  readonly peer: Kinds & { readonly inputs: readonly OptionalInput[] };
  /** By peer id; slot 0 is a placeholder. */
  readonly nodes: readonly {
    readonly id: PeerId;
    readonly up: boolean;
    readonly paused: boolean;
    readonly incarnation: number;
    readonly backlog: SimEvent[];
  }[];
  readonly observer: { onNote?(note: Disconnected): void } | null;
}

export class ConnectionNetwork extends Network {
  override readonly connections = this;
  /** What the connections carry now. */
  inFlight: InFlight;
  private readonly world: Ends;
  /** How often each connection broke, by pair; names the next draw. */
  private breaks = new Map<string, number>();

  constructor(world: Ends) {
    const { config, size, peer, seed } = world;
    super({ ...config.network, fifo: true, duplicatePpm: 0 }, size, peer, seed);
    this.world = world;
    this.inFlight = new InFlight(size);
  }

  override send({ queue, tally, nowUs }: Surroundings, envelope: Envelope, word: number): Fate {
    const { from, to, incarnation } = envelope;
    const { up, incarnation: present } = this.world.nodes[to]!;
    // An answer to an incarnation that is gone finds the connection closed.
    const isOpen = incarnation === ANY_INCARNATION || (up && incarnation === present);
    if (isOpen) this.inFlight.add(envelope);
    else this.tell(envelope);
    // Whoever decides without a clock knows of every message that was sent, lost ones too.
    if (!queue.timed) queue.push(arrivalOf(envelope, nowUs), 0);
    if (!isOpen) return 'lost';
    if (!queue.timed) return 'sent';
    if (happens(word, this.lossLimit)) {
      tally.struck(MESSAGE_LOST);
      queue.push(disconnectEvent(from, to, nowUs), 0);
      return 'lost';
    }
    const link = from * this.stride + to;
    const event = arrivalOf(envelope, this.arrival(tally, nowUs, link, to, another(word)));
    if (this.isHeld(link)) {
      this.clogged.push({ link, event });
      const isCut = this.isCut(from, to);
      tally.struck(isCut ? MESSAGE_CUT : MESSAGE_CLOGGED);
      if (isCut) this.giveUpLater(from, to);
      return 'clogged';
    }
    // What was held up before comes first, so it has the lowest tie-break (see `release`).
    queue.push(event, Math.max(1, word & 0xffff));
    return 'sent';
  }

  protected override isHeld(link: number): boolean {
    return this.cuts[link]! > 0 || this.clogs[link]! > 0;
  }

  /** What did not get through is sent again, unless the connection has broken since. */
  override mend(links: Parameters<Network['mend']>[0]): void {
    super.mend(links);
    this.release(this.world);
  }

  /** Whether a message, the time of whose arrival has come, is still there and has somewhere to arrive. */
  arrives(envelope: Envelope): boolean {
    // A break may have outrun it.
    if (!this.inFlight.has(envelope)) return false;
    const { up, paused } = this.world.nodes[envelope.to]!;
    if (paused) return true;
    if (!up) {
      this.giveUpLater(envelope.from, envelope.to);
      return false;
    }
    // Behind a message that was lost nothing arrives, until the connection breaks and takes it along.
    if (!this.inFlight.isNext(envelope)) return false;
    this.inFlight.arrive(envelope);
    return true;
  }

  /** Breaks the connection that the event names. False if there is none, or no reason to break it any more. */
  disconnect(event: SimEvent): boolean {
    const [one, other] = endsOf(event);
    const isDue = event.payload === null || event.payload === this.breaksOf(one, other);
    if (!isDue || (event.payload !== null && !this.isStuck(one, other))) return false;
    const { nodes } = this.world;
    const still = [nodes[one]!, nodes[other]!].find(({ paused }) => paused);
    if (still !== undefined) {
      still.backlog.push(event);
      return false;
    }
    return this.break(one, other);
  }

  /** A server died. */
  crashed(server: PeerId): void {
    if (!this.world.queue.timed) return;
    for (let id = 1; id < this.stride; id++) {
      if (this.inFlight.isUsed(server, id)) this.giveUpLater(server, id);
    }
  }

  /** A server is about to start: nothing that was connected to its earlier incarnation is connected to this one. */
  restarts(server: PeerId): void {
    for (let id = 1; id < this.stride; id++) this.break(server, id);
  }

  /** Nothing that is on its way arrives any more. */
  disconnectAll(): void {
    for (let id = 1; id < this.stride; id++) this.restarts(id);
  }

  /** False if there is nothing to break. */
  private break(one: PeerId, other: PeerId): boolean {
    const { inFlight, world } = this;
    if (!inFlight.isUsed(one, other)) return false;
    const lanes = [inFlight.clear(one, other), inFlight.clear(other, one)];
    const links = [one * this.stride + other, other * this.stride + one];
    this.clogged = this.clogged.filter(({ link }) => !links.includes(link));
    for (const link of links) this.lastArrival[link] = 0;
    this.breaks.set(pairOf(one, other), this.breaksOf(one, other) + 1);
    const lost = lanes.reduce((sum, { onTheWay }) => sum + onTheWay.length, 0);
    world.tally.struck(DISCONNECT);
    const ends = { node: Math.min(one, other), other: Math.max(one, other) };
    world.observer?.onNote?.({ kind: 'disconnected', ...ends, lost });
    for (const { arrived, onTheWay } of lanes) {
      if (arrived !== null) this.tell(arrived);
      for (const envelope of onTheWay) this.tell(envelope);
    }
    return true;
  }

  /** Tells the sender, if it still is who sent it and wants to know, that a message may not have arrived. */
  private tell(envelope: Envelope): void {
    const { nodes, peer, queue, nowUs } = this.world;
    const sender = nodes[envelope.from]!;
    if (!sender.up || sender.incarnation !== envelope.fromIncarnation) return;
    if (!peer.inputs.includes('sendFailed')) return;
    const event = nodeEvent(sender, EventKind.SendFailed, nowUs, envelope.number, envelope);
    if (!sender.paused) {
      queue.push(event, FIRST);
      return;
    }
    // It is told before anything else that waits for it: as in every other case, nothing comes between a break and its news.
    const { backlog } = sender;
    const place = backlog.findIndex(({ kind }) => kind !== EventKind.SendFailed);
    backlog.splice(place < 0 ? backlog.length : place, 0, event);
  }

  /** Breaks the connection after a while, if nothing gets through by then. */
  private giveUpLater(one: PeerId, other: PeerId): void {
    const { queue, nowUs, seed } = this.world;
    const nth = this.breaksOf(one, other);
    const word = draw(
      streamKey(seed, 'connection', Math.min(one, other), Math.max(one, other)),
      nth,
    );
    queue.push(disconnectEvent(one, other, nowUs + between(word, 1, PATIENCE_MAX_US), nth), 0);
  }

  private isStuck(one: PeerId, other: PeerId): boolean {
    const { nodes } = this.world;
    const isCut = (link: number): boolean => this.cuts[link]! > 0;
    return (
      !nodes[one]!.up ||
      !nodes[other]!.up ||
      isCut(one * this.stride + other) ||
      isCut(other * this.stride + one)
    );
  }

  private breaksOf(one: PeerId, other: PeerId): number {
    return this.breaks.get(pairOf(one, other)) ?? 0;
  }

  override clone(): ConnectionNetwork {
    const copy = new ConnectionNetwork(this.world);
    this.copyInto(copy);
    copy.inFlight = this.inFlight.clone();
    copy.breaks = new Map(this.breaks);
    return copy;
  }
}

function pairOf(one: PeerId, other: PeerId): string {
  return `${Math.min(one, other)} ${Math.max(one, other)}`;
}
