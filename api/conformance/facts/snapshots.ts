/** Facts about snapshots (Raft §7). */
import type { FactCluster } from './fact-cluster.ts';
import type { Fact } from './fact.ts';

/** Makes n1 the leader, and compacts entries that n3 has missed. */
function withCompactedLog(cluster: FactCluster): void {
  cluster.elect(1);
  cluster.commit(1, 'a');
  cluster.isolate(3);
  for (const command of ['b', 'c', 'd', 'e']) cluster.commit(1, command);
  cluster.snapshotAndSettle(1);
  cluster.snapshotAndSettle(2);
}

/** Commits a command, for which a lagging follower must first get a snapshot. */
function catchUp(cluster: FactCluster, leader: number, command: string): void {
  cluster.commit(leader, command);
  cluster.requireSent('snapshot');
}

/** Compacts the logs of `servers`. */
function compact(cluster: FactCluster, ...servers: readonly number[]): void {
  for (const server of servers) cluster.snapshotAndSettle(server);
  const isCompacted = servers.every((server) => cluster.hasSnapshot(server));
  cluster.require(isCompacted, 'a server that stores the snapshot of its service');
}

export const SNAPSHOT_FACTS: readonly Fact[] = [
  {
    name: 'a snapshot takes the place of the log',
    source: 'Raft §7',
    mayMiss: true,
    play(cluster) {
      withCompactedLog(cluster);
      // A server may wait for a longer log before it compacts.
      if (!cluster.hasSnapshot(1)) {
        cluster.heal();
        for (let i = 0; i < 100; i++) cluster.commit(1, `more ${i}`);
        cluster.snapshotAndSettle(1);
      }
      // Some entries may stay for followers that lag behind a little.
      const { snapshotIndex } = cluster.view(1).log;
      const mayKeep =
        cluster.declares('trailing-entries') || cluster.declares('requested-snapshots');
      cluster.require(snapshotIndex > 0 || !mayKeep, 'a server that compacts a short log');
      cluster.expect(snapshotIndex > 0, 'n1 to drop entries that are in its snapshot');
    },
  },
  {
    name: 'a follower that lags behind the log gets the snapshot',
    source: 'Raft §7',
    mayMiss: true,
    play(cluster) {
      withCompactedLog(cluster);
      cluster.heal();
      catchUp(cluster, 1, 'f');
    },
  },
  {
    name: 'a follower that lacks only the last entry of a snapshot gets it',
    source: 'Raft §7',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(3);
      cluster.commit(1, 'b');
      cluster.snapshotAndSettle(1);
      cluster.heal();
      catchUp(cluster, 1, 'c');
    },
  },
  {
    name: 'a snapshot replaces a log that ends otherwise',
    source: 'Raft figure 13',
    mayMiss: true,
    play(cluster) {
      cluster.elect(3);
      cluster.commit(3, 'a');
      cluster.isolate(3);
      for (let i = 1; i <= 9; i++) cluster.propose(3, `lost ${i}`);
      cluster.settle();
      cluster.elect(1);
      for (const command of ['b', 'c', 'd']) cluster.commit(1, command);
      cluster.snapshotAndSettle(1);
      cluster.heal();
      catchUp(cluster, 1, 'e');
      const [leader, follower] = [cluster.view(1), cluster.view(3)];
      cluster.expect(
        leader.log.lastIndex === follower.log.lastIndex,
        'n3 to hold the log of n1 and nothing else',
      );
    },
  },
  {
    name: 'a snapshot that was lost is sent again',
    source: 'Raft §7',
    needs: ['datagrams'],
    mayMiss: true,
    play(cluster) {
      withCompactedLog(cluster);
      cluster.hold(({ to, meaning, nth }) => to === 3 && meaning === 'snapshot' && nth === 1);
      cluster.heal();
      catchUp(cluster, 1, 'f');
    },
  },
  {
    name: 'a snapshot that is on its way is not sent again at once',
    source: 'etcd/raft, StateSnapshot',
    needs: ['kinds of message'],
    mayMiss: true,
    play(cluster) {
      withCompactedLog(cluster);
      const held = cluster.hold(({ to, meaning }) => to === 3 && meaning === 'snapshot');
      cluster.heal();
      const sent = cluster.count(
        ({ to, meaning }) => to === 3 && meaning === 'snapshot',
        () => {
          for (const command of ['f', 'g']) {
            cluster.propose(1, command);
            cluster.heartbeat(1);
          }
        },
      );
      cluster.release(held);
      catchUp(cluster, 1, 'h');
      // The paper's leader sends it with every heartbeat, and may send it in chunks.
      cluster.require(sent <= 1, 'a leader that waits for the answer to a snapshot');
    },
  },
  {
    name: 'a snapshot that arrives late changes nothing',
    source: 'Raft figure 13',
    needs: ['datagrams'],
    mayMiss: true,
    play(cluster) {
      withCompactedLog(cluster);
      cluster.heal();
      catchUp(cluster, 1, 'f');
      for (const command of ['g', 'h']) cluster.commit(1, command);
      cluster.redeliverAll();
      cluster.snapshotAndSettle(3);
      cluster.redeliverAll();
      cluster.commit(1, 'i');
    },
  },
  {
    name: 'a follower keeps the entries after a snapshot that fits its log',
    source: 'Raft figure 13',
    needs: ['datagrams', 'kinds of message'],
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const entries = cluster.hold(({ to, meaning }) => to === 3 && meaning === 'append');
      const acknowledgements = cluster.hold(({ from, to }) => from === 2 && to === 1);
      for (const command of ['b', 'c']) cluster.propose(1, command);
      cluster.settle();
      const toFollower = cluster.hold(({ from, to }) => from === 1 && to === 2);
      cluster.propose(1, 'd');
      cluster.settle();
      // n1 has committed all but the last entry, which is in flight to n3 only.
      cluster.release(acknowledgements);
      cluster.snapshotAndSettle(1);
      const snapshots = cluster.intercept(({ to, meaning }) => to === 3 && meaning === 'snapshot');
      cluster.heartbeat(1, 2);
      const replies = cluster.hold(({ from }) => from === 3);
      cluster.release(entries);
      cluster.release(snapshots);
      cluster.release(replies);
      cluster.release(toFollower);
      cluster.converge(1);
    },
  },
  {
    name: 'a request from before the snapshot does not touch the log after it',
    source: 'Raft §7',
    needs: ['datagrams'],
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      for (const command of ['a', 'b', 'c']) cluster.commit(1, command);
      compact(cluster, ...cluster.servers);
      cluster.commit(1, 'd');
      cluster.redeliverAll();
      cluster.commit(1, 'e');
    },
  },
  {
    name: 'a server that restarts from a snapshot has the log after it',
    source: 'Raft §7',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      for (const command of ['a', 'b', 'c']) cluster.commit(1, command);
      compact(cluster, ...cluster.servers);
      for (const command of ['d', 'e']) cluster.commit(1, command);
      for (const command of ['f', 'g']) {
        cluster.crashEach(1, 2, 3);
        cluster.restartAndSettle(1, 2, 3);
        cluster.elect(2);
        cluster.commit(2, command);
      }
    },
  },
  {
    name: 'a snapshot does not change the term',
    source: 'Raft §7',
    mayMiss: true,
    play(cluster) {
      withCompactedLog(cluster);
      cluster.crash(1);
      cluster.restartAndSettle(1);
      cluster.heal();
      cluster.elect(2);
      catchUp(cluster, 2, 'f');
      const { term } = cluster.view(2);
      cluster.expect(cluster.view(3).term === term, `n3 to be in term ${term}`);
    },
  },
  {
    name: 'a snapshot covers what has been applied, and no more',
    source: 'Raft §7',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const applied = cluster.appliedIndex(1);
      cluster.isolate(1);
      for (const command of ['b', 'c']) cluster.propose(1, command);
      cluster.settle();
      compact(cluster, 1);
      const { snapshotIndex } = cluster.view(1).log;
      cluster.expect(snapshotIndex <= applied, `a snapshot up to ${applied} at most`);
      cluster.elect(2);
      cluster.heal();
      cluster.commit(2, 'd');
    },
  },
];
