/** A fact of Raft: what every server does in a situation, whatever its messages are called. */
import type { Feature } from '../driven/features.ts';
import type { ClusterOptions } from '../../cluster/index.ts';
import type { DrivenCluster } from '../driven/driven-cluster.ts';

export interface Fact {
  /** The fact itself, worded as a test name. */
  readonly name: string;
  /** Where the literature says so: `Raft` is the paper, `Dissertation` Ongaro's. */
  readonly source: string;
  /** What a peer must have besides elections and a log. Default: nothing. */
  readonly needs?: readonly Feature[];
  /** The cluster in which it shows. Default: three servers. */
  readonly cluster?: ClusterOptions;
  /** Leads the cluster into the situation, and throws if it goes on otherwise. */
  play(cluster: DrivenCluster): void;
}
