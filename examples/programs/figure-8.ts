/**
 * Figure 8 of the Raft paper as a script: an entry that a majority has stored is overwritten.
 *
 * If your leaders always append a no-op, n3 must not receive the one that follows 'a'. Pass
 * `maxEntriesPerMessage: 1`, and before n1's second election hold its messages to n3 once
 * `cluster.view(3).log.lastIndex >= 2`.
 */
import { raft } from 'raft-sim/raft';
import { Cluster } from 'raft-sim/testing';

const cluster = new Cluster(raft, { servers: 5, raft: { noopOnElection: false } });
cluster.elect(1);
cluster.partition([1, 2], [3, 4, 5]);
cluster.propose(1, 'a');
cluster.settle();

// n5 is elected, but its entry reaches nobody.
const silence = cluster.hold(({ from, meaning }) => from === 5 && meaning === 'append');
cluster.elect(5);
cluster.propose(5, 'b');
cluster.settle();

// n1 returns and copies 'a' to a majority, but must not commit it.
cluster.crash(1);
cluster.restart(1);
cluster.partition([1, 2, 3]);
cluster.elect(1);
cluster.heartbeat(1);
console.log(cluster.view(3).log.entryAt(1)?.command, cluster.view(1).commitIndex);

// n5 is elected again, and overwrites 'a'.
cluster.isolate(1);
cluster.release(silence);
cluster.elect(5);
cluster.heartbeat(5);
console.log(cluster.view(3).log.entryAt(1)?.command);

// Output:
// a 0
// b
