/** Crashes a server between two writes of one step, in a walk whose writes otherwise complete at once. */
import type { PeerMessage } from '../../../contract/peer.ts';
import type { SimEvent } from '../../node/events.ts';
import type { Dice } from './dice.ts';
import type { Moves } from './moves.ts';

/** The first step of each kind is torn once in so many times, the second half as often, and so on. */
const FIRST_ONE_IN = 3;

export class TornSteps {
  private readonly dice: Dice;
  /** How often each kind of step has occurred. A rare kind thus gets about as many crashes as a common one. */
  private readonly seen: Map<string, number>;

  constructor(dice: Dice, seen: ReadonlyMap<string, number> = new Map()) {
    this.dice = dice;
    this.seen = new Map(seen);
  }

  /** Returns a crash amid the writes that `due` would complete, or null to let them complete. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>, due: SimEvent): SimEvent | null {
    const writes = moves.node(due.node).disk.oldestWrites;
    if (writes.length < 2) return null;
    const kind = [
      ...new Set(writes.map((each) => ('says' in each ? each.says : each.type))),
    ].join();
    const count = (this.seen.get(kind) ?? 0) + 1;
    this.seen.set(kind, count);
    if (this.dice.below(FIRST_ONE_IN * count) > 0) return null;
    const parts = 1 + this.dice.below(writes.length - 1);
    return moves.crash(due.node, { writes: 0, torn: { parts, entries: -1 } });
  }

  clone(): TornSteps {
    return new TornSteps(this.dice.clone(), this.seen);
  }
}
