/**
 * A random walk in which one server after the other is cut off for a while: it hears from clients and from nobody else, and
 * its timers run out only if the world insists. So a deposed leader is the last to know.
 */
import type { PeerId, PeerMessage } from '../../contract/index.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import type { Dice } from '../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../sim/scheduler/walk/moves.ts';
import { registerWalker, type Walker } from '../../sim/scheduler/walk/walker.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { STEP_US } from '../../sim/world/scheduler.ts';

/** A server is cut off for so many events. */
const SPELL = 200;
/** Of so many moves one is a timer's, and one a client's. */
const MOVES = 40;

class LonelyWalker implements Walker {
  private readonly dice: Dice;
  private readonly size: number;
  private loner: PeerId = 0;
  private chosen = 0;

  constructor(dice: Dice, size: number) {
    this.dice = dice;
    this.size = size;
  }

  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    // A choice of 0 cuts nobody off.
    if (this.chosen++ % SPELL === 0) this.loner = this.dice.below(this.size + 1);
    let event: SimEvent | null = null;
    while (event === null) event = this.move(moves, this.anyone(), this.dice.below(MOVES));
    return event;
  }

  private move<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    id: PeerId,
    kind: number,
  ): SimEvent | null {
    if (kind === 0) return moves.propose(id);
    if (id === this.loner) return null;
    if (kind === 1) return moves.timeout(id, this.dice.below(moves.node(id).timers.names.length));
    const from = this.anyone();
    return from === this.loner ? null : (moves.runOut(id, true) ?? moves.deliver(from, id, 0));
  }

  private anyone(): PeerId {
    return 1 + this.dice.below(this.size);
  }

  clone(): LonelyWalker {
    const copy = new LonelyWalker(this.dice.clone(), this.size);
    copy.loner = this.loner;
    copy.chosen = this.chosen;
    return copy;
  }
}

registerWalker('lonely', (_plan, dice, size) => new LonelyWalker(dice, size));

/** A walk of this walker among three servers. */
export function lonelyWalk(low: number, events = 1_500): Schedule {
  const endUs = (events + 1) * STEP_US;
  return {
    scenario: 'lonely',
    seed: { high: 0, low },
    config: {
      ...CALM_CONFIG,
      peers: 3,
      healAtUs: endUs,
      durationUs: endUs,
      clients: { ...CALM_CONFIG.clients, count: 0 },
    },
    faults: [],
    walk: { events, writesAtOnce: true, appliesAtOnce: true, walker: { kind: 'lonely' } },
  };
}
