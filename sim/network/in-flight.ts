/**
 * The messages in flight on connections. Each link has a FIFO queue, and remembers the last message
 * delivered since its connection opened. This module is independent of time.
 */
import type { PeerId } from '../../contract/peer.ts';
import type { Envelope } from '../node/envelope.ts';

/** One direction of a connection. */
interface Lane {
  readonly onTheWay: readonly Envelope[];
  /** The last message delivered, or null if there was none since the connection last broke. */
  readonly arrived: Envelope | null;
}

const EMPTY: Lane = { onTheWay: [], arrived: null };

export class InFlight {
  private readonly stride: number;
  /** Indexed by link. Lanes are immutable, so that cloning is cheap. */
  private lanes: Lane[];

  constructor(size: number) {
    this.stride = size + 1;
    this.lanes = Array.from({ length: this.stride * this.stride }, () => EMPTY);
  }

  /** Appends a message to its link's queue. */
  add(envelope: Envelope): void {
    const { onTheWay, arrived } = this.lane(envelope);
    this.put(envelope, { onTheWay: [...onTheWay, envelope], arrived });
  }

  /** Reports whether the message with this number is in flight. */
  has(message: Pick<Envelope, 'from' | 'to' | 'number'>): boolean {
    return this.lane(message).onTheWay.some(({ number }) => number === message.number);
  }

  /** Reports whether the message with this number is first in its link's queue. */
  isNext(message: Pick<Envelope, 'from' | 'to' | 'number'>): boolean {
    return this.lane(message).onTheWay[0]?.number === message.number;
  }

  /** Whether this very message is the last one that was delivered on its link. */
  isLast(envelope: Envelope): boolean {
    return this.lane(envelope).arrived === envelope;
  }

  /** Marks a message as delivered. Throws Error unless it is first in its link's queue. */
  arrive(envelope: Envelope): void {
    if (!this.isNext(envelope)) throw new Error(`message ${envelope.number} overtook another`);
    this.put(envelope, { onTheWay: this.lane(envelope).onTheWay.slice(1), arrived: envelope });
  }

  /** Whether anything has been sent between two servers since their connection last broke. */
  isUsed(one: PeerId, other: PeerId): boolean {
    const there = this.lane({ from: one, to: other });
    const back = this.lane({ from: other, to: one });
    return there !== EMPTY || back !== EMPTY;
  }

  /** Empties one direction and returns its previous contents. */
  clear(from: PeerId, to: PeerId): Lane {
    const lane = this.lane({ from, to });
    this.put({ from, to }, EMPTY);
    return lane;
  }

  /** All messages in flight, by link, oldest first. */
  get onTheWay(): readonly Envelope[] {
    return this.lanes.flatMap(({ onTheWay }) => onTheWay);
  }

  /** The last message delivered on each link. */
  get arrived(): readonly Envelope[] {
    return this.lanes.flatMap(({ arrived }) => arrived ?? []);
  }

  /** Restores the state from the values of {@link onTheWay} and {@link arrived}. */
  load(onTheWay: readonly Envelope[], arrived: readonly Envelope[]): void {
    this.lanes = this.lanes.map(() => EMPTY);
    for (const envelope of arrived) this.put(envelope, { onTheWay: [], arrived: envelope });
    for (const envelope of onTheWay) this.add(envelope);
  }

  clone(): InFlight {
    const copy = new InFlight(this.stride - 1);
    copy.lanes = this.lanes.slice();
    return copy;
  }

  private lane({ from, to }: Pick<Envelope, 'from' | 'to'>): Lane {
    return this.lanes[from * this.stride + to]!;
  }

  private put({ from, to }: Pick<Envelope, 'from' | 'to'>, lane: Lane): void {
    this.lanes[from * this.stride + to] = lane;
  }
}
