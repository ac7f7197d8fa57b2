/** Facts about the state that survives a crash (Raft figure 2, persistent state). */
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

export const PERSISTENCE_FACTS: readonly Fact[] = [
  {
    name: 'a restarted server remembers its term',
    source: 'Raft figure 2',
    cluster: FIVE,
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      // n5 learns the new term from the leader, so it has no vote to persist.
      cluster.isolate(5);
      cluster.elect(2);
      cluster.heal();
      cluster.commit(2, 'b');
      const { term } = cluster.view(5);
      cluster.crash(5);
      cluster.isolate(5);
      cluster.restartInTerm(5);
      cluster.expect(cluster.view(5).term === term, `n5 to be in term ${term}, as before`);
    },
  },
  {
    name: 'a restarted server has its log',
    source: 'Raft figure 2',
    play(cluster) {
      cluster.elect(1);
      for (const command of ['a', 'b', 'c']) cluster.commit(1, command);
      const { lastIndex } = cluster.view(2).log;
      cluster.crash(2);
      cluster.isolate(2);
      cluster.restartAndSettle(2);
      cluster.expect(
        cluster.view(2).log.lastIndex === lastIndex,
        `n2 to have ${lastIndex} entries`,
      );
    },
  },
  {
    name: 'what is committed survives when all servers restart',
    source: 'Raft figure 2',
    play(cluster) {
      cluster.elect(1);
      for (const command of ['a', 'b', 'c']) cluster.commit(1, command);
      const committed = cluster.appliedIndex(1);
      cluster.crashEach(1, 2, 3);
      cluster.restartAndSettle(1, 2, 3);
      cluster.elect(2);
      cluster.commit(2, 'd');
      cluster.expect(
        cluster.appliedIndex(3) > committed,
        `n3 to apply more than ${committed} entries`,
      );
    },
  },
  {
    name: 'a restarted server applies only what is committed',
    source: 'Raft figure 2',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const committed = cluster.appliedIndex(1);
      cluster.isolate(1);
      for (const command of ['b', 'c']) cluster.propose(1, command);
      cluster.settle();
      cluster.crash(1);
      cluster.restartAndSettle(1);
      cluster.expect(
        cluster.appliedIndex(1) <= committed,
        `n1 to apply ${committed} entries at most`,
      );
      cluster.elect(2);
      cluster.commit(2, 'd');
      cluster.heal();
      cluster.commit(2, 'e');
    },
  },
  {
    name: 'an acknowledgement leaves when the entries are durable',
    source: 'Raft figure 2',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const before = cluster.appliedIndex(1);
      cluster.stall(2, 3);
      cluster.propose(1, 'b');
      cluster.heartbeat(1, 2);
      cluster.expect(cluster.appliedIndex(1) === before, 'n1 not to commit what is on one disk');
      cluster.crashEach(2, 3);
      cluster.stall();
      cluster.restartInTerm(2, 3);
      cluster.commit(1, 'c');
    },
  },
  {
    name: 'a leader that restarts leads again only if it is elected',
    source: 'Raft §5.2',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.crash(1);
      cluster.restartInTerm(1);
      cluster.expect(!cluster.isLeader(1), 'n1 to start as a follower');
      cluster.elect(1);
      cluster.commit(1, 'b');
    },
  },
  {
    name: 'a server may crash again and again',
    source: 'Raft §5.5',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      for (const command of ['a', 'b', 'c', 'd']) {
        cluster.stall(3);
        cluster.propose(1, command);
        cluster.settle();
        cluster.crash(3);
        cluster.stall();
        cluster.restartInTerm(3);
      }
      cluster.commit(1, 'e');
    },
  },
];
