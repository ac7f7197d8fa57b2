/** Disks that refuse writes in a walk, whoever walks. They draw from dice of their own, so a walker draws what it would without. */
import { DISK_ERRORS, type PeerMessage } from '../../../contract/peer.ts';
import type { SimEvent } from '../../node/events.ts';
import type { Dice } from './dice.ts';
import type { Moves } from './moves.ts';

export class DiskErrors {
  private readonly limit: number;
  private readonly dice: Dice;

  /** `limit`: a threshold (see choose.ts) for how often that happens. */
  constructor(limit: number, dice: Dice) {
    this.limit = limit;
    this.dice = dice;
  }

  /** Some disk refuses what is on its way to it; null: none does, or there is nothing. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { dice, limit } = this;
    if (!dice.happens(limit)) return null;
    const first = dice.below(moves.size);
    const reason = dice.pick(DISK_ERRORS);
    for (let i = 0; i < moves.size; i++) {
      const event = moves.refuse(1 + ((first + i) % moves.size), reason);
      if (event !== null) return event;
    }
    return null;
  }

  clone(): DiskErrors {
    return new DiskErrors(this.limit, this.dice.clone());
  }
}
