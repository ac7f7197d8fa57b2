/**
 * The harness of the lab: a cluster to break and to question under the lab's names, in virtual milliseconds. What is done
 * to servers is in servers.ts, waiting for agreement in agreement.ts, the frame of a test and its figures in frame.ts.
 */
import type { LabCluster } from '../api/cluster.ts';
import { Agreement } from './agreement.ts';
import { Services } from './applier.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** What the world of a test is like at its start. */
export interface HarnessOptions {
  readonly reliable: boolean;
  /** Whether the services take snapshots. */
  readonly snapshots: boolean;
}

export class Harness extends Agreement {
  constructor(cluster: LabCluster, options: HarnessOptions) {
    argumentsOf('Harness').object('cluster', cluster, 'size').object('options', options);
    const { reliable, snapshots } = options;
    // The network first: servers talk as soon as they start.
    cluster.setReliable(reliable);
    cluster.setLongDelays(true);
    super(cluster, new Services(cluster, snapshots));
  }
}
