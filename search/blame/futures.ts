/** What else could have come of a failing run: walks that take over at one of its decisions. */
import { countBelow } from '../../lib/ascending.ts';
import type { Recording } from '../../record/recording.ts';
import type { Checkpoint } from '../../sim/engine/checkpoint.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import type { PeerMessage } from '../../contract/peer.ts';
import { sequenceOf } from '../../sim/node/clients.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-order.ts';
import type { Takeover } from '../../sim/scheduler/walk/takeover.ts';
import { WalkOrder } from '../../sim/scheduler/walk/walk-order.ts';
import { simulate } from '../../sim/simulate.ts';
import { BASE_PLAN } from '../strategies/uniform.ts';

/** A message that never arrives is lost once so many others have been sent after it. */
const LINGERS = 16;

export class Futures {
  private readonly run: Recording;
  private readonly simulation: Simulation<unknown, PeerMessage>;
  private readonly horizon: number;
  /** The run itself wherever it has been left, by the number of decisions taken. */
  private readonly saved = new Map<number, Checkpoint>();
  private readonly offered: number;

  /** `run` is a failing run on decisions. Each walk chooses `horizon` events; a heal phase follows if the run has one. */
  constructor(run: Recording, horizon: number) {
    this.run = run;
    this.horizon = horizon;
    this.simulation = simulate({ peer: run.peer, ...run.schedule });
    this.saved.set(0, this.simulation.save());
    // Sessions ignore a command with an older number.
    this.offered = run.schedule.decisions!.reduce(
      (most, each) =>
        each.do === 'propose' && typeof each.command === 'number'
          ? Math.max(most, sequenceOf(each.command))
          : most,
      0,
    );
  }

  /** How many of `count` walks that set out after `taken` decisions break the property that the run breaks. */
  failing(taken: number, count: number): number {
    const { simulation, horizon } = this;
    const checkpoint = this.goTo(taken);
    const messages = this.messages();
    const plan = { events: horizon, writesAtOnce: false, appliesAtOnce: false, walker: BASE_PLAN };
    // All are made before the first one runs: they read the time of the world.
    const walks = Array.from({ length: count }, (_, variant) => {
      const offered = this.offered + 4 * variant;
      return new WalkOrder(simulation, plan, { ...messages, variant, offered });
    });
    return walks.filter((queue) => {
      simulation.restore({ ...checkpoint, queue });
      simulation.run();
      return simulation.violation?.property === this.run.violation!.property;
    }).length;
  }

  private goTo(taken: number): Checkpoint {
    const { simulation, saved } = this;
    simulation.restore(saved.get(Math.max(...[...saved.keys()].filter((each) => each <= taken)))!);
    while (!simulation.ended && decisionsOf(simulation)!.applied.length < taken) {
      simulation.runTo(simulation.position + 1);
    }
    const checkpoint = simulation.save();
    saved.set(taken, checkpoint);
    return checkpoint;
  }

  /** Decisions keep every message for ever. A walk gets the recent ones, and those that arrive later in the run. */
  private messages(): Pick<Takeover, 'pending' | 'arrived'> {
    const { queue, position, network } = this.simulation;
    const all = queue.messages().toSorted((a, b) => a.event.ordinal - b.event.ordinal);
    if (network.connections !== null) {
      const pending = all.filter(({ again }) => !again).map(({ event }) => event);
      return { pending: [...queue.pending(), ...pending], arrived: [] };
    }
    const alive = all.filter(({ event }, place) => {
      const { arrivals } = this.run.messages[event.ordinal]!;
      return place >= all.length - LINGERS || countBelow(arrivals, position) < arrivals.length;
    });
    return {
      pending: alive.filter(({ again }) => !again).map(({ event }) => event),
      arrived: alive.filter(({ again }) => again).map(({ event }) => event),
    };
  }
}
