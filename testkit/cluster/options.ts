/** The cluster that a unit test asks for, and what it shows. */
import {
  CALM_CONFIG,
  type Bootstrap,
  type SimulationConfig,
  type Transport,
} from '../../sim/schedule/config.ts';
import type { MessageName } from '../../sim/schedule/decision.ts';

/** A message on its way. */
export type Travelling = Required<MessageName>;

export type Selects = (message: Travelling) => boolean;

export interface ClusterOptions {
  /** Number of servers, 1 to 15. Default: 3. */
  readonly servers?: number;
  /** Who votes and who learns at first. Default: every server votes. */
  readonly bootstrap?: Bootstrap;
  /** Overrides for the peers' default configuration. */
  readonly raft?: Partial<SimulationConfig['raft']>;
  /** What carries the messages. Default: datagrams, each by itself. */
  readonly transport?: Transport;
}

export function configOf({
  servers = 3,
  bootstrap,
  raft = {},
  transport,
}: ClusterOptions): SimulationConfig {
  return {
    ...CALM_CONFIG,
    peers: servers,
    bootstrap,
    // Keeps the clock from starting a heal phase.
    healAtUs: CALM_CONFIG.durationUs,
    raft: { ...CALM_CONFIG.raft, ...raft },
    network: { ...CALM_CONFIG.network, transport },
    clients: { ...CALM_CONFIG.clients, count: 0 },
  };
}
