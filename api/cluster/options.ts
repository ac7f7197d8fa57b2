/** The options of a scripted cluster. */
import type { OptionValues } from '../../contract/index.ts';
import { argumentsOf, type OptionNames } from '../../lib/arguments.ts';
import {
  CALM_CONFIG,
  type Bootstrap,
  type SimulationConfig,
  type Transport,
} from '../../sim/schedule/config.ts';

/** The size and the settings of a scripted cluster. */
export interface ClusterOptions {
  /** Number of servers, 1 to 15. Default: 3. */
  readonly servers?: number;
  /** The initial voters and learners. Default: every server votes. */
  readonly bootstrap?: Bootstrap;
  /** Overrides for the peers' default configuration. */
  readonly raft?: Partial<SimulationConfig['raft']>;
  /** Values for the peer's own options (`Peer.options`). Default: the peer's defaults. */
  readonly options?: OptionValues;
  /** How messages travel. Default: as independent datagrams. */
  readonly transport?: Transport;
  /** The names of checks to disable, such as a rule that is stricter than safety. */
  readonly without?: readonly string[];
}

const OPTION_NAMES: OptionNames<ClusterOptions> = {
  servers: true,
  bootstrap: true,
  raft: true,
  options: true,
  transport: true,
  without: true,
};

/** Throws RaftSimError E_USAGE if an option is misspelt. */
export function checkClusterOptions(options: ClusterOptions): void {
  argumentsOf('Cluster')
    .known(options, OPTION_NAMES)
    .known(options.raft ?? {}, CALM_CONFIG.raft, 'raft')
    .known(options.bootstrap ?? {}, ['voters', 'learners'], 'bootstrap');
}

export function clusterConfig({
  servers = 3,
  bootstrap,
  raft = {},
  options,
  transport,
  without,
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
    ...(options === undefined ? {} : { options }),
    ...(without === undefined ? {} : { without }),
  };
}
