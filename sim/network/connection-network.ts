/**
 * A network with one TCP-like connection between each pair of servers. An open connection loses
 * nothing and preserves order in both directions. When it breaks, all messages in flight are lost
 * and both peers receive `sendFailed`, if they declare that input. The next message reconnects.
 *
 * A connection breaks:
 * - when either server restarts;
 * - some time after a crash or the start of a partition, if a message cannot get through;
 * - at random, when the loss rate selects one of its messages.
 * The connections of a paused server stay open, because its operating system still responds.
 *
 * Both ends learn of a break in the same instant, so neither writes to a connection that the other
 * knows is dead. A server that is blocked in a write learns of it later, and until then its messages
 * to the other end fail too. Not modelled: the handshake, flow control, one-way connections, and
 * several connections between two servers.
 */
import type { OptionalInput, PeerId, Us } from '../../contract/peer.ts';
import { another, between, draw, happens, streamKey, type Seed } from '../random/choose.ts';
import { faultNamed } from '../coverage/tally.ts';
import type { Envelope } from '../node/envelope.ts';
import {
  ANY_INCARNATION,
  arrivalEvent,
  BREAK_TIE,
  disconnectEvent,
  disconnectEnds,
  EventKind,
  nodeEvent,
  type SimEvent,
} from '../node/events.ts';
import type { NetworkConfig } from '../schedule/config.ts';
import { InFlight } from './in-flight.ts';
import { Network, type SendOutcome, type NetworkContext } from './network.ts';
import type { Kinds } from './streams.ts';

const DISCONNECT = faultNamed('disconnect');
const MESSAGE_LOST = faultNamed('message-lost');
const MESSAGE_CLOGGED = faultNamed('message-clogged');
const MESSAGE_CUT = faultNamed('message-cut');

/**
 * The longest that a stalled connection stays open. Real timeouts take minutes, but runs last only
 * seconds.
 */
const MAX_STALL_US: Us = 1_000_000;

/** A note that a connection broke. `lost` counts the messages lost in both directions. */
export interface Disconnected {
  readonly kind: 'disconnected';
  readonly node: PeerId;
  readonly other: PeerId;
  readonly lost: number;
}

/** The part of the simulation that connections use. */
export interface ConnectionWorld extends NetworkContext {
  readonly config: { readonly network: NetworkConfig };
  readonly seed: Seed;
  readonly size: number;
  readonly peer: Kinds & { readonly inputs: readonly OptionalInput[] };
  /** By peer id; slot 0 is a placeholder. */
  readonly nodes: readonly {
    readonly id: PeerId;
    readonly up: boolean;
    readonly paused: boolean;
    readonly blockedOn: number;
    readonly incarnation: number;
    readonly backlog: SimEvent[];
  }[];
  readonly observer: { onNote?(note: Disconnected): void } | null;
}

export class ConnectionNetwork extends Network {
  override readonly connections = this;
  /** The messages in flight. */
  inFlight: InFlight;
  private readonly world: ConnectionWorld;
  /** The number of breaks so far for each pair of servers, which keys the next draw. */
  private breaks = new Map<string, number>();
  /** The links whose sender was blocked when a message failed, and has not been told yet. */
  private unaware = new Set<number>();

  constructor(world: ConnectionWorld) {
    const { config, size, peer, seed } = world;
    super({ ...config.network, fifo: true, duplicatePpm: 0 }, size, peer, seed);
    this.world = world;
    this.inFlight = new InFlight(size);
  }

  override send(
    { queue, tally, nowUs }: NetworkContext,
    envelope: Envelope,
    word: number,
  ): SendOutcome {
    const { from, to, incarnation } = envelope;
    const { up, incarnation: present } = this.world.nodes[to]!;
    const link = from * this.stride + to;
    // A reply to a dead incarnation finds the connection closed.
    const hasReceiver = incarnation === ANY_INCARNATION || (up && incarnation === present);
    const isOpen = hasReceiver && !this.unaware.has(link);
    if (isOpen) this.inFlight.add(envelope);
    else this.notifySendFailed(envelope);
    // An untimed scheduler must see every message that was sent, including lost ones.
    if (!queue.timed) queue.push(arrivalEvent(envelope, nowUs), 0);
    if (!isOpen) return 'lost';
    if (!queue.timed) return 'sent';
    if (happens(word, this.lossLimit)) {
      tally.struck(MESSAGE_LOST);
      queue.push(disconnectEvent(from, to, nowUs), 0);
      return 'lost';
    }
    const event = arrivalEvent(envelope, this.arrival(tally, nowUs, link, to, another(word)));
    if (this.isHeld(link)) {
      this.clogged.push({ link, event });
      const isCut = this.isCut(from, to);
      tally.struck(isCut ? MESSAGE_CUT : MESSAGE_CLOGGED);
      if (isCut) this.scheduleTimeout(from, to);
      return 'clogged';
    }
    // Tie-break 0 is reserved for held messages, which must arrive first (see `release`).
    queue.push(event, Math.max(1, word & 0xffff));
    return 'sent';
  }

  protected override isHeld(link: number): boolean {
    return this.cuts[link]! > 0 || this.clogs[link]! > 0;
  }

  /** Ends a cut. Held messages are retransmitted unless their connection has broken since. */
  override mend(links: Parameters<Network['mend']>[0]): void {
    super.mend(links);
    this.release(this.world);
  }

  /**
   * Handles a message's arrival event. Returns false if the message cannot be delivered now. It stays in
   * flight until its receiver handles it or its connection breaks.
   */
  arrives(envelope: Envelope): boolean {
    const { inFlight, world } = this;
    if (inFlight.isLast(envelope)) throw new Error(`message ${envelope.number} arrived twice`);
    // The connection may have broken since the message was sent.
    if (!inFlight.has(envelope)) return false;
    const { up, paused, blockedOn } = world.nodes[envelope.to]!;
    // The message waits in the server's backlog, and arrives again from there.
    if (paused || blockedOn !== 0) return true;
    if (!up) {
      this.scheduleTimeout(envelope.from, envelope.to);
      return false;
    }
    const link = envelope.from * this.stride + envelope.to;
    if (!inFlight.isNext(envelope)) {
      // It waits for an earlier message, which is in a backlog or lost.
      this.clogged.push({ link, event: arrivalEvent(envelope, world.nowUs) });
      return false;
    }
    inFlight.arrive(envelope);
    if (this.clogged.some((held) => held.link === link)) this.release(world);
    return true;
  }

  /** Notes that the sender of this message gets its `sendFailed`, and may therefore connect again. */
  notified({ from, to }: Pick<Envelope, 'from' | 'to'>): void {
    this.unaware.delete(from * this.stride + to);
  }

  /**
   * Breaks the connection that the event names. Returns false if there is none, or if the reason
   * for the break has gone.
   */
  disconnect(event: SimEvent): boolean {
    const [one, other] = disconnectEnds(event);
    const isDue = event.payload === null || event.payload === this.breaksOf(one, other);
    if (!isDue || (event.payload !== null && !this.isStuck(one, other))) return false;
    const { nodes } = this.world;
    const pausedEnd = [nodes[one]!, nodes[other]!].find(({ paused }) => paused);
    if (pausedEnd !== undefined) {
      pausedEnd.backlog.push(event);
      return false;
    }
    return this.break(one, other);
  }

  /** Schedules the timeouts of a crashed server's connections, and forgets what it has not been told. */
  crashed(server: PeerId): void {
    for (let id = 1; id < this.stride; id++) {
      this.notified({ from: server, to: id });
      if (this.world.queue.timed && this.inFlight.isUsed(server, id))
        this.scheduleTimeout(server, id);
    }
  }

  /** Breaks the connections of a server's previous incarnation, before it restarts. */
  restarts(server: PeerId): void {
    for (let id = 1; id < this.stride; id++) this.break(server, id);
  }

  /** Breaks all connections, discarding every message in flight. */
  disconnectAll(): void {
    for (let id = 1; id < this.stride; id++) this.restarts(id);
  }

  /** Breaks one connection. Returns false if it was never used. */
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
      if (arrived !== null) this.notifySendFailed(arrived);
      for (const envelope of onTheWay) this.notifySendFailed(envelope);
    }
    return true;
  }

  /** Sends `sendFailed` to the sender, if that incarnation is still up and handles the input. */
  private notifySendFailed(envelope: Envelope): void {
    const { nodes, peer, queue, nowUs } = this.world;
    const sender = nodes[envelope.from]!;
    if (!sender.up || sender.incarnation !== envelope.fromIncarnation) return;
    if (!peer.inputs.includes('sendFailed')) return;
    const event = nodeEvent(sender, EventKind.SendFailed, nowUs, envelope.number, envelope);
    if (sender.blockedOn === 0) return queue.push(event, BREAK_TIE);
    this.unaware.add(envelope.from * this.stride + envelope.to);
    sender.backlog.push(event);
  }

  /** Schedules a timeout that breaks the connection if it is still stalled by then. */
  private scheduleTimeout(one: PeerId, other: PeerId): void {
    const { queue, nowUs, seed } = this.world;
    const nth = this.breaksOf(one, other);
    const word = draw(
      streamKey(seed, 'connection', Math.min(one, other), Math.max(one, other)),
      nth,
    );
    queue.push(disconnectEvent(one, other, nowUs + between(word, 1, MAX_STALL_US), nth), 0);
  }

  private isStuck(one: PeerId, other: PeerId): boolean {
    const { nodes } = this.world;
    return !nodes[one]!.up || !nodes[other]!.up || this.isCut(one, other) || this.isCut(other, one);
  }

  private breaksOf(one: PeerId, other: PeerId): number {
    return this.breaks.get(pairOf(one, other)) ?? 0;
  }

  override clone(): ConnectionNetwork {
    const copy = new ConnectionNetwork(this.world);
    this.copyInto(copy);
    copy.inFlight = this.inFlight.clone();
    copy.breaks = new Map(this.breaks);
    copy.unaware = new Set(this.unaware);
    return copy;
  }
}

function pairOf(one: PeerId, other: PeerId): string {
  return `${Math.min(one, other)} ${Math.max(one, other)}`;
}
