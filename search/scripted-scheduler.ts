/** Runs a script that makes up each decision when the previous one has been executed. */
import type { Peer, PeerMessage } from '../contract/peer.ts';
import { Simulation } from '../sim/engine/simulation.ts';
import type { SimEvent } from '../sim/node/events.ts';
import type { Decision } from '../sim/schedule/decision.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { DecisionScheduler } from '../sim/scheduler/decisions/decision-scheduler.ts';
import { withDecisions } from '../sim/to-decisions.ts';
import type { World } from '../sim/world/world.ts';

/** A script is not resumed after a decision that violates a check. */
export type Script = Generator<Decision, void, void>;

export abstract class ScriptedScheduler<S, M extends PeerMessage> extends DecisionScheduler<S, M> {
  /** The decisions that the script has yielded so far. */
  readonly list: Decision[];
  protected abstract readonly script: Script;

  constructor(world: World<S, M>) {
    const list: Decision[] = [];
    super(world, list);
    this.list = list;
  }

  protected override choose(): SimEvent | null {
    for (;;) {
      const event = super.choose();
      if (event !== null) return event;
      const { done, value } = this.script.next();
      if (done === true) return null;
      this.list.push(value);
    }
  }
}

/** Runs the scheduler that `create` returns in the world of `schedule`, without a heal phase. */
export function runScript<S, M extends PeerMessage, T extends ScriptedScheduler<S, M>>(
  peer: Peer<S, M>,
  schedule: Schedule,
  create: (world: World<S, M>) => T,
): { readonly scheduler: T; readonly simulation: Simulation<S, M> } {
  const { config, seed } = withDecisions(schedule, [], false);
  const simulation = new Simulation<S, M>({ peer, config, seed, faults: [], order: create });
  simulation.run();
  return { scheduler: simulation.queue as T, simulation };
}
