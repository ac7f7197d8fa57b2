/**
 * A random walk that isolates one server at a time. That server receives only client requests, and
 * its timers fire only when the simulator forces them. A deposed leader therefore learns of its
 * successor as late as possible.
 */
import type { PeerId, PeerMessage } from '../../contract/index.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import type { Dice } from '../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../sim/scheduler/walk/moves.ts';
import { registerWalker, type Walker } from '../../sim/scheduler/walk/walker.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { STEP_US } from '../../sim/world/scheduler.ts';

/** The number of events for which a server stays isolated. */
const ISOLATION_EVENTS = 200;
/** On average, one in this many moves is a timeout and one is a client request. */
const MOVES = 40;

class LonelyWalker implements Walker {
  private readonly dice: Dice;
  private readonly size: number;
  private isolated: PeerId = 0;
  private chosen = 0;

  constructor(dice: Dice, size: number) {
    this.dice = dice;
    this.size = size;
  }

  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    // A draw of 0 isolates no server.
    if (this.chosen++ % ISOLATION_EVENTS === 0) this.isolated = this.dice.below(this.size + 1);
    let event: SimEvent | null = null;
    while (event === null) event = this.move(moves, this.randomServer(), this.dice.below(MOVES));
    return event;
  }

  private move<S, M extends PeerMessage>(
    moves: Moves<S, M>,
    id: PeerId,
    kind: number,
  ): SimEvent | null {
    if (kind === 0) return moves.propose(id);
    if (id === this.isolated) return null;
    if (kind === 1) return moves.timeout(id, this.dice.below(moves.node(id).timers.names.length));
    const from = this.randomServer();
    return from === this.isolated ? null : (moves.runOut(id, true) ?? moves.deliver(from, id, 0));
  }

  private randomServer(): PeerId {
    return 1 + this.dice.below(this.size);
  }

  clone(): LonelyWalker {
    const copy = new LonelyWalker(this.dice.clone(), this.size);
    copy.isolated = this.isolated;
    copy.chosen = this.chosen;
    return copy;
  }
}

registerWalker('lonely', (_plan, dice, size) => new LonelyWalker(dice, size));

/** A schedule for this walker with three servers. */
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
