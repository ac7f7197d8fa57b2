/**
 * What the traffic walk currently delays: blocked links, single messages, one disk and one service.
 * Nothing is dropped, so a held message can arrive after any change of leader, term or
 * configuration, or after the operation that it belongs to was aborted.
 */
import type { PeerId, PeerMessage } from '../../../contract/peer.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Dice } from '../../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import { isQuorum } from '../../../sim/check/quorum.ts';

/** A message in flight, by its place on a link, or a delivered one, by its place among those. */
interface Late {
  readonly event: SimEvent;
  readonly place: number;
  readonly isDuplicate: boolean;
}

export class Delays {
  /** The server whose writes wait, and the one whose service does; 0 for none. */
  slowDisk: PeerId = 0;
  slowService: PeerId = 0;
  /** By sender, a bit for each receiver that it cannot reach. */
  private blocked: number[];
  /** The numbers of the messages that are held back. */
  private held = new Set<number>();

  constructor(size: number) {
    this.blocked = Array.from({ length: size + 1 }, () => 0);
  }

  get isPartitioned(): boolean {
    return this.blocked.some((mask) => mask !== 0);
  }

  isBlocked(from: PeerId, to: PeerId): boolean {
    return ((this.blocked[from]! >> to) & 1) === 1;
  }

  /** Whether a server can exchange messages with a running quorum of its configuration. */
  reachesQuorum<S, M extends PeerMessage>(moves: Moves<S, M>, id: PeerId): boolean {
    return isQuorum(
      moves.node(id).configuration,
      (other) => moves.node(other).up && !this.isBlocked(id, other) && !this.isBlocked(other, id),
    );
  }

  /** Delivers a held message of `from` whose number is at least `first`. */
  release<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    from: PeerId,
    first: number,
  ): SimEvent | null {
    for (let to = 1; to <= moves.size; to++) {
      const link = moves.onLink(from, to);
      const place = link.findIndex(({ ordinal }) => ordinal >= first && this.held.has(ordinal));
      if (place >= 0) return moves.deliver(from, to, place);
    }
    return null;
  }

  hold(event: SimEvent): void {
    this.held.add(event.ordinal);
  }

  /**
   * Blocks exactly the links that satisfy `blocks`. The messages that waited on a reopened link stay
   * held back, unless `flushes` is set.
   */
  partition<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    blocks: (from: PeerId, to: PeerId) => boolean,
    flushes: boolean,
  ): void {
    for (let from = 1; from <= moves.size; from++) {
      let mask = 0;
      for (let to = 1; to <= moves.size; to++) {
        if (from !== to && blocks(from, to)) mask |= 1 << to;
        else if (this.isBlocked(from, to) && !flushes) {
          for (const event of moves.onLink(from, to)) this.hold(event);
        }
      }
      this.blocked[from] = mask;
    }
  }

  /** Delivers the oldest message on a link that is not delayed. */
  deliverNext<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    from: PeerId,
    to: PeerId,
  ): SimEvent | null {
    if (this.isBlocked(from, to)) return null;
    const link = moves.onLink(from, to);
    for (let place = 0; place < link.length; place++) {
      if (!this.held.has(link[place]!.ordinal)) return moves.deliver(from, to, place);
    }
    // A connection cannot skip a message, so it breaks instead.
    const isStuck = link.length > 0 && moves.world.network.connections !== null;
    return isStuck ? moves.lose(from, to, 0) : null;
  }

  /**
   * Delivers a delayed message to a server, or with `duplicates` also one that it has received. The
   * kind is drawn first, so that rare kinds have their share. Messages of a newer term are mostly
   * left out, because they make the server forget the state that a late message could damage.
   */
  deliverLate<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    dice: Dice,
    to: PeerId,
    duplicates: boolean,
  ): SimEvent | null {
    const { term } = moves.node(to).view;
    const newestTerm = dice.below(24) === 0 ? Infinity : term;
    const oldestTerm = dice.below(2) === 0 ? 0 : term;
    const all = this.lateMessages(moves, to, duplicates).filter(({ event }) => {
      const claimed = moves.termOf(event);
      return claimed === 0 || (claimed >= oldestTerm && claimed <= newestTerm);
    });
    if (all.length === 0) return null;
    const kind = dice.pick([...new Set(all.map(({ event }) => event.envelope!.kind))]);
    const ofKind = all.filter(({ event }) => event.envelope!.kind === kind);
    // The newest are those that were in flight when something changed.
    const among = dice.below(2) === 0 ? ofKind : ofKind.toSorted(byAge).slice(-2);
    const { event, place, isDuplicate } = dice.pick(among);
    return isDuplicate ? moves.deliverAgain(place) : moves.deliver(event.envelope!.from, to, place);
  }

  private lateMessages<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    to: PeerId,
    duplicates: boolean,
  ): Late[] {
    const late: Late[] = [];
    for (let from = 1; from <= moves.size; from++) {
      moves.onLink(from, to).forEach((event, place) => {
        if (!this.isBlocked(from, to) && !this.held.has(event.ordinal)) return;
        late.push({ event, place, isDuplicate: false });
      });
    }
    if (!duplicates) return late;
    for (let place = 0; place < moves.remembered; place++) {
      const event = moves.delivered(place);
      if (event.node === to) late.push({ event, place, isDuplicate: true });
    }
    return late;
  }

  clone(): Delays {
    const copy = new Delays(0);
    copy.slowDisk = this.slowDisk;
    copy.slowService = this.slowService;
    copy.blocked = this.blocked.slice();
    copy.held = new Set(this.held);
    return copy;
  }
}

function byAge(a: Late, b: Late): number {
  return a.event.ordinal - b.event.ordinal;
}
