/** Facts about log replication (Raft §5.3). */
import type { FactCluster } from './fact-cluster.ts';
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

/** Leaves n1 isolated with three unreplicated entries, while n2 leads and has committed one. */
function withDivergedLog(cluster: FactCluster): void {
  cluster.elect(1);
  cluster.commit(1, 'a');
  cluster.isolate(1);
  for (const command of ['lost 1', 'lost 2', 'lost 3']) cluster.propose(1, command);
  cluster.settle();
  cluster.elect(2);
  cluster.commit(2, 'b');
}

/** Whether two servers hold the same entries, as far as both still have them. */
function agree(cluster: FactCluster, one: number, other: number): boolean {
  const [a, b] = [cluster.view(one).log, cluster.view(other).log];
  for (let index = Math.max(a.snapshotIndex, b.snapshotIndex) + 1; index <= a.lastIndex; index++) {
    if (a.entryAt(index)?.term !== b.entryAt(index)?.term) return false;
  }
  return a.lastIndex === b.lastIndex;
}

export const REPLICATION_FACTS: readonly Fact[] = [
  {
    name: 'a command reaches every server, and each applies it',
    source: 'Raft §5.3',
    cluster: FIVE,
    play(cluster) {
      cluster.elect(3);
      cluster.commit(3, 'a');
      cluster.commit(3, 'b');
    },
  },
  {
    name: 'the answer to a client says where its command is',
    source: 'Raft §8',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      const index = cluster.propose(1, 'mine')?.index ?? 0;
      cluster.require(index > 0, 'a leader that answers a proposal in the same step');
      cluster.commit(1, 'next');
      const { log } = cluster.view(1);
      cluster.expect(
        index <= log.snapshotIndex || log.entryAt(index)?.command === 'mine',
        `the command at index ${index}, as n1 said`,
      );
    },
  },
  {
    name: 'commands that arrive together get places of their own',
    source: 'Raft §5.3',
    play(cluster) {
      cluster.elect(1);
      const before = cluster.view(1).log.lastIndex;
      for (const command of ['a', 'b', 'c']) cluster.propose(1, command);
      cluster.settle();
      cluster.converge(1, before);
      cluster.expect(cluster.appliedIndex(1) >= before + 3, 'all three commands to be applied');
    },
  },
  {
    name: 'a follower that was away gets what it missed',
    source: 'Raft §5.3',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(3);
      for (const command of ['b', 'c', 'd']) cluster.commit(1, command);
      cluster.heal();
      cluster.commit(1, 'e');
      cluster.expect(agree(cluster, 1, 3), 'n3 to hold the log of n1');
    },
  },
  {
    name: 'a follower removes entries that conflict with those of its leader',
    source: 'Raft §5.3',
    play(cluster) {
      withDivergedLog(cluster);
      cluster.heal();
      cluster.commit(2, 'c');
      cluster.expect(agree(cluster, 1, 2), 'n1 to hold the log of n2 and nothing else');
    },
  },
  {
    name: 'a follower applies none of its entries that the leader does not have',
    source: 'Raft figure 2',
    cluster: { raft: { noopOnElection: false } },
    play(cluster) {
      withDivergedLog(cluster);
      for (const command of ['c', 'd', 'e']) cluster.commit(2, command);
      cluster.heal();
      // The leader receives no replies from n1, so n1 gets only the leader's first messages.
      const held = cluster.hold(({ from }) => from === 1);
      cluster.heartbeat(2, 3);
      cluster.release(held);
      cluster.commit(2, 'f');
    },
  },
  {
    name: 'a follower refuses entries for which it lacks the one before',
    source: 'Raft §5.3',
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 8 } },
    mayMiss: true,
    play(cluster) {
      withDivergedLog(cluster);
      const held = cluster.intercept(({ to }) => to === 1);
      cluster.heal();
      for (const command of ['c', 'd', 'e', 'f']) {
        cluster.propose(2, command);
        cluster.heartbeat(2);
      }
      cluster.release(held, { newestFirst: true });
      cluster.commit(2, 'g');
      cluster.expect(agree(cluster, 1, 2), 'n1 to hold the log of n2 and nothing else');
    },
  },
  {
    name: 'entries that arrive late and out of order do no harm',
    source: 'Raft §5.3',
    needs: ['datagrams'],
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 8 } },
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const held = cluster.intercept(({ to }) => to === 3);
      for (const command of ['b', 'c', 'd']) {
        cluster.propose(1, command);
        cluster.settle();
      }
      cluster.release(held, { newestFirst: true });
      cluster.commit(1, 'e');
    },
  },
  {
    name: 'a message that arrives again changes nothing',
    source: 'Raft §5.5',
    needs: ['datagrams'],
    play(cluster) {
      cluster.elect(1);
      for (const command of ['a', 'b', 'c']) cluster.commit(1, command);
      const terms = cluster.servers.map((server) => cluster.view(server).term);
      cluster.redeliverAll();
      cluster.expect(cluster.isLeader(1), 'n1 to remain the leader');
      const after = cluster.servers.map((server) => cluster.view(server).term);
      cluster.expect(String(terms) === String(after), 'the term to stay as it was');
      cluster.commit(1, 'd');
    },
  },
  {
    name: 'a request that arrives again does not cut what has been acknowledged since',
    source: 'Raft figure 2',
    needs: ['datagrams'],
    cluster: FIVE,
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.commit(1, 'b');
      // Entries whose write is still pending count as much as durable ones.
      cluster.stall(2, 3);
      cluster.propose(1, 'c');
      cluster.settle();
      cluster.redeliverAll();
      cluster.stall();
      cluster.settle();
      cluster.crashEach(2, 3);
      cluster.restartInTerm(2, 3);
      cluster.commit(1, 'd');
    },
  },
];

/** What a leader may conclude from replies (Raft §5.3; figure 2, matchIndex and nextIndex). */
export const ACKNOWLEDGEMENT_FACTS: readonly Fact[] = [
  {
    name: 'acknowledgements that overtake each other do not set a leader back',
    source: 'Raft figure 2',
    needs: ['datagrams'],
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 8 } },
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const held = cluster.intercept(({ to }) => to === 1);
      for (const command of ['b', 'c', 'd']) {
        cluster.propose(1, command);
        cluster.settle();
      }
      const before = cluster.appliedIndex(1);
      cluster.release(held, { newestFirst: true });
      cluster.converge(1, before);
    },
  },
  {
    name: 'an acknowledgement counts for what it answers, not for what the leader has by then',
    source: 'Raft figure 2',
    cluster: { servers: 3 },
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const held = cluster.intercept(({ to }) => to === 1);
      cluster.propose(1, 'b');
      cluster.settle();
      cluster.isolate(1);
      const index = cluster.view(1).log.lastIndex;
      for (const command of ['c', 'd']) cluster.propose(1, command);
      cluster.settle();
      cluster.release(held);
      cluster.expect(cluster.appliedIndex(1) <= index, `n1 to commit nothing after ${index}`);
      cluster.heal();
      cluster.commit(1, 'e');
    },
  },
  {
    name: 'an acknowledgement of an earlier leadership says nothing about this one',
    source: 'Raft §5.3',
    needs: ['datagrams'],
    cluster: FIVE,
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      // n3 acknowledges entries of n1, and n2 has them replaced before n1 learns of it.
      const held = cluster.intercept(({ from, to }) => from === 3 && to === 1);
      cluster.partition([1, 3]);
      for (let i = 0; i < 8; i++) cluster.propose(1, `old ${i}`);
      cluster.settle();
      cluster.partition([2, 4, 5]);
      cluster.elect(2);
      cluster.heal();
      cluster.commit(2, 'b');
      cluster.elect(1);
      cluster.partition([1, 2]);
      const before = cluster.view(1).log.lastIndex;
      for (let i = 0; i < 8; i++) cluster.propose(1, `new ${i}`);
      cluster.settle();
      cluster.release(held);
      cluster.expect(cluster.appliedIndex(1) <= before, 'n1 not to commit what two of five hold');
      cluster.heal();
      cluster.commit(1, 'c');
    },
  },
  {
    name: 'a leader takes nothing for replicated that a follower has only refused',
    source: 'Raft §5.3',
    cluster: { servers: 5, raft: { noopOnElection: false } },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      for (const command of ['b', 'c']) cluster.propose(1, command);
      cluster.settle();
      cluster.tryElect(2);
      cluster.isolate(2);
      for (const command of ['d', 'e', 'f']) cluster.propose(2, command);
      cluster.settle();
      // Now n1 gets an entry of a newer term on top of those that n2 has never seen.
      cluster.tryElect(1);
      cluster.isolate(1);
      cluster.propose(1, 'g');
      cluster.settle();
      const leader = [2, 3].find((server) => cluster.tryElect(server)) ?? 4;
      cluster.heal();
      cluster.commit(leader, 'h');
      cluster.expect(agree(cluster, leader, 1), `n1 to hold the log of n${leader}`);
    },
  },
];
