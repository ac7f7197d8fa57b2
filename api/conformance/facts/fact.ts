/** A fact: what every Raft does in one situation, whatever its messages are called. */
import type { Feature } from './features.ts';
import type { ClusterOptions } from '../../cluster/index.ts';
import type { FactCluster } from './fact-cluster.ts';

export interface Fact {
  /** The title of the case. Users' `deviations` refer to it, so it must not change. */
  readonly name: string;
  /** The citation: `Raft` is the paper, `Dissertation` is Ongaro's. */
  readonly source: string;
  /** The features required besides elections and a log. Default: none. */
  readonly needs?: readonly Feature[];
  /**
   * Whether a correct Raft may never reach the situation, as one that always writes a no-op never
   * reaches figure 8. The case is then missing. By default it fails.
   */
  readonly mayMiss?: boolean;
  /** Default: three servers. */
  readonly cluster?: ClusterOptions;
  /** Sets up the situation, and throws if the peer contradicts the fact. */
  play(cluster: FactCluster): void;
}
