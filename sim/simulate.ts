/** Makes the simulation of a schedule: whoever decides what happens in it - the clock, decisions, a walker - goes with it. */
import type { PeerMessage } from '../contract/peer.ts';
import { DecisionOrder } from './scheduler/decisions/decision-scheduler.ts';
import type { Lineage } from './scheduler/decisions/message-pool.ts';
import { WalkOrder } from './scheduler/walk/walk-scheduler.ts';
import type { Schedule } from './schedule/schedule.ts';
import { Simulation, type MakeOrder, type SimulationOptions } from './engine/simulation.ts';
import { argumentsOf } from '../lib/arguments.ts';

export interface SimulateOptions<S, M extends PeerMessage>
  extends
    Omit<SimulationOptions<S, M>, 'order' | 'decisions' | 'walk'>,
    Pick<Schedule, 'decisions' | 'walk'> {
  /** Where the messages of the decisions come from, if they were taken from a run of which that is known. */
  readonly lineage?: Lineage | undefined;
  /**
   * Whether the newest message of its kind takes the place of one that is not sent in this run, so that the last of an
   * exchange is left out when one in its middle is. Default: a message of that name does, if there is one.
   */
  readonly replacesLost?: boolean | undefined;
}

/**
 * The simulation of a schedule, at position 0. Throws RaftSimError E_SCHEMA on a walker that nobody has registered.
 *
 * @example
 * const simulation = simulate({ peer: raft, ...schedule });
 * simulation.run();
 */
export function simulate<S, M extends PeerMessage>(
  options: SimulateOptions<S, M>,
): Simulation<S, M> {
  argumentsOf('simulate').object('options', options);
  const order = orderOf(options);
  return new Simulation<S, M>({ ...options, decisions: undefined, walk: undefined, order });
}

/** The order that follows a schedule's decisions or walk; undefined if the clock decides. */
export function orderOf<S, M extends PeerMessage>({
  decisions,
  walk,
  lineage,
  replacesLost,
}: SimulateOptions<S, M>): MakeOrder<S, M> | undefined {
  if (decisions !== undefined) {
    return (world) => new DecisionOrder(world, decisions, lineage, replacesLost);
  }
  return walk === undefined ? undefined : (world) => new WalkOrder(world, walk);
}
