/** Facts about commitment (Raft §5.3, §5.4.2). */
import type { FactCluster } from './fact-cluster.ts';
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

/** Proposes a command at n1, which replicates it only to `reached`. */
function spread(cluster: FactCluster, reached: readonly number[], command: string): void {
  cluster.partition([1, ...reached]);
  cluster.propose(1, command);
  cluster.heartbeat(1);
}

/**
 * Sets up figure 8: n1 leads again and replicates an entry of an older term to a majority, while n5
 * is down with another entry at that index.
 *
 * Returns that index.
 */
function setUpFigure8(cluster: FactCluster): number {
  cluster.elect(1);
  cluster.commit(1, 'a');
  spread(cluster, [2], 'old');
  const index = cluster.view(1).log.lastIndex;
  cluster.crash(1);
  cluster.partition([3, 4, 5]);
  cluster.elect(5);
  cluster.requireNoEntry(5);
  cluster.isolate(5);
  cluster.propose(5, 'other');
  cluster.settle();
  cluster.crash(5);
  cluster.restartAndSettle(1);
  cluster.partition([1, 2, 3]);
  cluster.elect(1);
  cluster.heartbeat(1, 3);
  return index;
}

/** Figure 8 needs leaders that append no initial entry, and one entry per message. */
const PLAIN = { servers: 5, raft: { noopOnElection: false, maxEntriesPerMessage: 1 } } as const;

export const COMMITMENT_FACTS: readonly Fact[] = [
  {
    name: 'a majority is enough to commit',
    source: 'Raft §5.3',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.isolate(4, 5);
      cluster.commit(1, 'a');
    },
  },
  {
    name: 'less than a majority commits nothing',
    source: 'Raft §5.3',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const before = cluster.appliedIndex(1);
      spread(cluster, [2], 'b');
      cluster.expect(cluster.appliedIndex(1) === before, 'n1 not to commit what two of five hold');
    },
  },
  {
    name: 'half of an even cluster commits nothing',
    source: 'Raft §5.3',
    cluster: { servers: 4 },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const before = cluster.appliedIndex(1);
      spread(cluster, [2], 'b');
      cluster.expect(cluster.appliedIndex(1) === before, 'n1 not to commit what two of four hold');
    },
  },
  {
    name: 'the leader commits exactly what a majority holds',
    source: 'Raft figure 2',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      spread(cluster, [2, 3, 4], 'b');
      spread(cluster, [2, 3], 'c');
      const index = cluster.view(1).log.lastIndex;
      spread(cluster, [2], 'd');
      cluster.expect(cluster.appliedIndex(1) === index, `n1 to apply up to ${index}`);
    },
  },
  {
    name: 'a majority is counted anew when a server overtakes another',
    source: 'Raft figure 2',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      // n2 is ahead of the leader's disk, and then falls behind both it and n3.
      cluster.stall(1);
      spread(cluster, [2], 'b');
      cluster.stall();
      cluster.settle();
      const index = cluster.view(1).log.lastIndex;
      spread(cluster, [3], 'c');
      cluster.heartbeat(1, 2);
      cluster.expect(cluster.appliedIndex(1) <= index, 'n1 not to commit what two of five hold');
    },
  },
  {
    name: 'a leader counts its own entries when they are durable',
    source: 'Dissertation §10.2.1',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const before = cluster.appliedIndex(1);
      cluster.isolate(4, 5);
      cluster.stall(1);
      cluster.propose(1, 'b');
      cluster.heartbeat(1, 2);
      cluster.expect(
        cluster.appliedIndex(1) === before,
        'n1 not to commit what is on two of five disks',
      );
      cluster.stall();
      cluster.converge(1, before);
    },
  },
  {
    name: 'a follower is told what is committed',
    source: 'Raft §5.3',
    play(cluster) {
      cluster.elect(1);
      const before = cluster.view(1).log.lastIndex;
      cluster.propose(1, 'a');
      cluster.settle();
      cluster.heartbeat(1, 2);
      cluster.expect(cluster.appliedIndex(2) > before, 'n2 to apply what n1 has committed');
    },
  },
  {
    name: 'an entry of an older term is not committed by counting',
    source: 'Raft §5.4.2',
    cluster: PLAIN,
    mayMiss: true,
    play(cluster) {
      const index = setUpFigure8(cluster);
      cluster.expect(
        cluster.appliedIndex(1) < index,
        `n1 not to commit index ${index} of an older term`,
      );
      cluster.crash(1);
      cluster.restartAndSettle(5);
      cluster.isolate(1);
      cluster.elect(5);
      cluster.commit(5, 'b');
    },
  },
  {
    name: 'an entry of an older term is committed with a later one of this term',
    source: 'Raft §5.4.2',
    cluster: PLAIN,
    mayMiss: true,
    play(cluster) {
      setUpFigure8(cluster);
      cluster.commit(1, 'b');
      cluster.restartAndSettle(5);
      cluster.heal();
      cluster.commit(1, 'c');
    },
  },
  {
    name: 'a new leader holds all that is committed',
    source: 'Raft §5.4',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      for (const [away, command] of [
        [4, 'a'],
        [5, 'b'],
        [3, 'c'],
      ] as const) {
        cluster.isolate(away);
        cluster.commit(1, command);
      }
      const committed = cluster.appliedIndex(1);
      cluster.crash(1);
      cluster.heal();
      for (const candidate of [3, 4, 5]) cluster.campaign(candidate, 3);
      cluster.elect(cluster.servers.find((server) => cluster.isLeader(server)) ?? 2);
      const leader = cluster.servers.find((server) => cluster.isLeader(server))!;
      cluster.expect(
        cluster.view(leader).log.lastIndex >= committed,
        `a leader with a log to ${committed}`,
      );
      cluster.commit(leader, 'd');
    },
  },
  {
    name: 'a command that a minority took is lost, or committed everywhere',
    source: 'Raft §5.3',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      spread(cluster, [2], 'b');
      cluster.crash(1);
      cluster.heal();
      cluster.elect(2);
      cluster.commit(2, 'c');
      cluster.restartAndSettle(1);
      cluster.commit(2, 'd');
    },
  },
];
