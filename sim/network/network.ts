/**
 * The datagram network. It models latency, loss, duplication, stragglers, and either reordering or
 * FIFO links. A directed link can be cut, which drops messages, or clogged, which holds them.
 *
 * A message's outcome is drawn from its identity: its link, its kind, and its position among
 * messages of that kind. Messages use no bandwidth and are never corrupted. See
 * connection-network.ts for TCP-like connections.
 */
import type { PeerId, Us } from '../../contract/peer.ts';
import { another, between, happens, threshold, type Seed } from '../random/choose.ts';
import type { NetworkConfig } from '../schedule/config.ts';
import { arrivalEvent, rescheduled, type SimEvent } from '../node/events.ts';
import type { Envelope } from '../node/envelope.ts';
import type { Link } from '../schedule/fault.ts';
import type { ConnectionNetwork } from './connection-network.ts';
import { Streams, type Kinds } from './streams.ts';
import { faultNamed, type Tally } from '../coverage/tally.ts';
import { float64s, int32s } from '../../lib/typed-arrays.ts';
import { unboxed } from '../../lib/numbers.ts';

const MESSAGE_CUT = faultNamed('message-cut');
const MESSAGE_LOST = faultNamed('message-lost');
const MESSAGE_CLOGGED = faultNamed('message-clogged');
const MESSAGE_DUPLICATED = faultNamed('message-duplicated');
const MESSAGE_STRAGGLING = faultNamed('message-straggling');

/** What the network did with a message. `held-back` means that an adversary took it. */
export type SendOutcome = 'sent' | 'lost' | 'cut' | 'clogged' | 'duplicated' | 'held-back';

/** The part of the simulation that the network uses. */
export interface NetworkContext {
  /** The scheduler. Unless it is timed, it ignores the arrival times of the events. */
  readonly queue: { readonly timed: boolean; push(event: SimEvent, tie: number): void };
  readonly tally: Tally;
  readonly nowUs: Us;
}

/** A message that waits for its link to be unclogged. */
interface Clogged {
  readonly link: number;
  readonly event: SimEvent;
}

export class Network {
  /** Messages sent so far. */
  sent = 0;
  /** This network if it is connection-based, and so must learn of crashes and restarts. */
  readonly connections: ConnectionNetwork | null = null;
  protected readonly stride: number;
  protected readonly kinds: Kinds;
  protected readonly config: NetworkConfig;
  protected readonly seed: Seed;
  protected lossLimit: number;
  private duplicateLimit: number;
  private stragglerLimit: number;
  private streams: Streams;
  /** The number of faults that currently cut, or clog, each link. */
  protected cuts: Int32Array;
  protected clogs: Int32Array;
  protected clogged: Clogged[] = [];
  /** Extra receiving delay by node. */
  private slowUs: Float64Array;
  /** Last arrival by link, for first-in-first-out links. */
  protected lastArrival: Float64Array;

  constructor(config: NetworkConfig, size: number, kinds: Kinds, seed: Seed) {
    this.config = config;
    this.seed = seed;
    this.stride = size + 1;
    this.kinds = kinds;
    const links = this.stride * this.stride;
    this.lossLimit = threshold(config.lossPpm);
    this.duplicateLimit = threshold(config.duplicatePpm);
    this.stragglerLimit = threshold(config.stragglerPpm);
    this.streams = new Streams(size, kinds, seed);
    this.cuts = int32s(links);
    this.clogs = int32s(links);
    this.slowUs = float64s(this.stride);
    this.lastArrival = float64s(links);
  }

  /** Reports whether this kind may be sent. A run may use only a few undeclared kinds. */
  admits(kind: number): boolean {
    return this.streams.admits(kind);
  }

  /**
   * Returns the position, from 1, of the next message of this kind on this link. Call it once per
   * message.
   */
  nextNth(from: PeerId, to: PeerId, kind: number): number {
    return this.streams.next(from, to, kind);
  }

  /** Returns the next run-wide message number. Messages that bypass the network get one too. */
  nextNumber(): number {
    return this.sent++;
  }

  /** Returns the random word that decides a message's outcome. */
  wordOf({ from, to, kind, nth }: Envelope): number {
    return this.streams.word(from, to, kind, nth);
  }

  /** Sends a message: decides its outcome from `first` ({@link wordOf}) and queues its arrivals. */
  send({ queue, tally, nowUs }: NetworkContext, envelope: Envelope, first: number): SendOutcome {
    if (!queue.timed) {
      // The scheduler decides when the message arrives, if ever.
      queue.push(arrivalEvent(envelope, nowUs), 0);
      return 'sent';
    }
    const { from, to } = envelope;
    const link = from * this.stride + to;
    if (this.cuts[link]! > 0) {
      tally.struck(MESSAGE_CUT);
      return 'cut';
    }
    if (happens(first, this.lossLimit)) {
      tally.struck(MESSAGE_LOST);
      return 'lost';
    }
    const second = another(first);
    const event = arrivalEvent(envelope, this.arrival(tally, nowUs, link, to, second));
    if (this.clogs[link]! > 0) {
      tally.struck(MESSAGE_CLOGGED);
      this.clogged.push({ link, event });
      return 'clogged';
    }
    queue.push(event, first & 0xffff);
    if (this.duplicateLimit > 0) {
      const third = another(second ^ 0x5bd1e995);
      if (happens(third, this.duplicateLimit)) {
        tally.struck(MESSAGE_DUPLICATED);
        const again = this.arrival(tally, nowUs, link, to, another(third));
        queue.push(arrivalEvent(envelope, again), third & 0xffff);
        return 'duplicated';
      }
    }
    return 'sent';
  }

  protected arrival(tally: Tally, nowUs: Us, link: number, to: PeerId, word: number): Us {
    const { latencyMinUs, latencyMaxUs } = this.config;
    let arrival = nowUs + between(word, latencyMinUs, latencyMaxUs);
    const slow = this.slowUs[to]!;
    if (slow > 0) arrival += between(another(word ^ 0x1b873593), 0, slow);
    if (this.stragglerLimit > 0) {
      const chance = another(word ^ 0x2545f491);
      if (happens(chance, this.stragglerLimit)) {
        tally.struck(MESSAGE_STRAGGLING);
        arrival += between(another(chance), 0, this.config.stragglerMaxUs);
      }
    }
    if (this.config.fifo) {
      if (arrival <= this.lastArrival[link]!) arrival = unboxed(this.lastArrival[link]! + 1);
      this.lastArrival[link] = arrival;
    }
    return arrival;
  }

  /** Messages that wait for a link to be unclogged. */
  get waiting(): number {
    return this.clogged.length;
  }

  /** The latest arrival time scheduled on a FIFO link. Later messages queue after it. */
  get lastArrivalUs(): Us {
    return this.lastArrival.reduce((latest, arrival) => Math.max(latest, arrival), 0);
  }

  isCut(from: PeerId, to: PeerId): boolean {
    return this.cuts[from * this.stride + to]! > 0;
  }

  cut(links: readonly Link[]): void {
    for (const [from, to] of links) this.cuts[from * this.stride + to]!++;
  }

  mend(links: readonly Link[]): void {
    for (const [from, to] of links) this.cuts[from * this.stride + to]!--;
  }

  clog(links: readonly Link[]): void {
    for (const [from, to] of links) this.clogs[from * this.stride + to]!++;
  }

  /** Ends a clog. Messages on the links that are now free arrive in the order of sending. */
  unclog(surroundings: NetworkContext, links: readonly Link[]): void {
    for (const [from, to] of links) this.clogs[from * this.stride + to]!--;
    this.release(surroundings);
  }

  /** Reports whether messages on this link must wait. */
  protected isHeld(link: number): boolean {
    return this.clogs[link]! > 0;
  }

  protected release({ queue, nowUs }: NetworkContext): void {
    const waiting = this.clogged;
    this.clogged = [];
    for (const held of waiting) {
      if (this.isHeld(held.link)) this.clogged.push(held);
      else queue.push(rescheduled(held.event, Math.max(nowUs, held.event.timeUs)), 0);
    }
  }

  slow(node: PeerId, extraUs: Us): void {
    this.slowUs[node]! += extraUs;
  }

  /** Permanently turns off loss, duplication and stragglers. */
  calm(): void {
    this.lossLimit = 0;
    this.duplicateLimit = 0;
    this.stragglerLimit = 0;
  }

  clone(): Network {
    const copy = new Network(this.config, this.stride - 1, this.kinds, this.seed);
    this.copyInto(copy);
    return copy;
  }

  protected copyInto(copy: Network): void {
    copy.sent = this.sent;
    copy.lossLimit = this.lossLimit;
    copy.duplicateLimit = this.duplicateLimit;
    copy.stragglerLimit = this.stragglerLimit;
    copy.streams = this.streams.clone();
    copy.cuts = this.cuts.slice();
    copy.clogs = this.clogs.slice();
    copy.clogged = this.clogged.slice();
    copy.slowUs = this.slowUs.slice();
    copy.lastArrival = this.lastArrival.slice();
  }
}
