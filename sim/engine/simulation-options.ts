/** The options of a simulation. */
import type { Peer, PeerMessage, StateMachine } from '../../contract/index.ts';
import type { SimulationConfig } from '../schedule/config.ts';
import type { Fault } from '../schedule/fault.ts';
import type { Invariant } from '../check/invariant.ts';
import type { Network } from '../network/network.ts';
import type { Observer } from '../world/observer.ts';
import type { Order } from '../world/order.ts';
import type { ServiceListener, World } from '../world/world.ts';
import type { SeedLike } from '../random/choose.ts';

/** Creates the order of one run, after its servers exist and before the first event. */
export type MakeOrder<S, M extends PeerMessage> = (world: World<S, M>) => Order;

export interface SimulationOptions<S, M extends PeerMessage> {
  readonly peer: Peer<S, M>;
  readonly config: SimulationConfig;
  readonly faults: readonly Fault[];
  readonly seed: SeedLike;
  /** Chooses each next event until the heal phase. Default: the clock. */
  readonly order?: MakeOrder<S, M> | undefined;
  /** Unset, because `simulate` (see ../simulate.ts) creates the order for a schedule's decisions. */
  readonly decisions?: undefined;
  readonly walk?: undefined;
  /** The invariants to check. Default: those that the configuration selects. */
  readonly invariants?: readonly Invariant[] | undefined;
  /**
   * Freezes every state, effect, message and entry that crosses the seam, so that a peer that mutates one throws at once.
   * This doubles the run time. A pure peer takes the same steps either way.
   */
  readonly strict?: boolean | undefined;
  /** Receives every event. */
  readonly observer?: Observer<M> | undefined;
  /** Replaces the configured network; must be new for this run. */
  readonly network?: Network | undefined;
  /** Interprets the committed entries. Default: the peer's service. null: nobody does, so nobody judges what clients are told. */
  readonly machine?: StateMachine | null | undefined;
  /** A service outside the simulator that receives the applied entries. */
  readonly service?: ServiceListener | undefined;
  /** Starts no server; each one waits for an intervention. */
  readonly startDown?: boolean | undefined;
}
