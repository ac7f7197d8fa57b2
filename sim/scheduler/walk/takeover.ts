/** What a walk must know to continue a run from its middle. Timers, writes and services are known from the nodes. */
import type { SimEvent } from '../../node/events.ts';

export interface Takeover {
  /** Walks from the same place differ by this number. */
  readonly variant: number;
  /** Messages on their way, oldest first, and what servers are about to be told. */
  readonly pending: readonly SimEvent[];
  /** Messages that may arrive again, oldest first. */
  readonly arrived: readonly SimEvent[];
  /** The walk's client numbers its commands from here on. */
  readonly offered: number;
}
