/** Facts: how followers come to hold the leader's log (Raft §5.3). */
import type { DrivenCluster } from '../driven/driven-cluster.ts';
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

/** n1 holds three entries that nobody else has, and n2 leads without it, with one entry that is committed. */
function withTailOfItsOwn(cluster: DrivenCluster): void {
  cluster.elect(1);
  cluster.commit(1, 'a');
  cluster.isolate(1);
  for (const command of ['lost 1', 'lost 2', 'lost 3']) cluster.propose(1, command);
  cluster.settle();
  cluster.elect(2);
  cluster.commit(2, 'b');
}

/** Whether two servers hold the same entries, as far as both still have them. */
export function agree(cluster: DrivenCluster, one: number, other: number): boolean {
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
    play(cluster) {
      cluster.elect(1);
      const index = cluster.propose(1, 'mine');
      cluster.commit(1, 'next');
      const { log } = cluster.view(1);
      cluster.expect(
        index === 0 || log.entryAt(index)?.command === 'mine',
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
      cluster.expect(cluster.applied(1) >= before + 3, 'all three commands to be applied');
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
      cluster.reunite();
      cluster.commit(1, 'e');
      cluster.expect(agree(cluster, 1, 3), 'n3 to hold the log of n1');
    },
  },
  {
    name: 'a follower removes entries that conflict with those of its leader',
    source: 'Raft §5.3',
    play(cluster) {
      withTailOfItsOwn(cluster);
      cluster.reunite();
      cluster.commit(2, 'c');
      cluster.expect(agree(cluster, 1, 2), 'n1 to hold the log of n2 and nothing else');
    },
  },
  {
    name: 'a follower applies none of its entries that the leader does not have',
    source: 'Raft figure 2',
    cluster: { raft: { noopOnElection: false } },
    play(cluster) {
      withTailOfItsOwn(cluster);
      for (const command of ['c', 'd', 'e']) cluster.commit(2, command);
      cluster.reunite();
      // The leader learns nothing of n1, so its first messages are all that n1 gets.
      const letGo = cluster.hold(({ from }) => from === 1);
      cluster.beat(2, 3);
      letGo();
      cluster.commit(2, 'f');
    },
  },
  {
    name: 'a follower refuses entries for which it lacks the one before',
    source: 'Raft §5.3',
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 8 } },
    play(cluster) {
      withTailOfItsOwn(cluster);
      const letGo = cluster.hold(({ to }) => to === 1);
      cluster.reunite();
      for (const command of ['c', 'd', 'e', 'f']) {
        cluster.propose(2, command);
        cluster.beat(2);
      }
      letGo('newestFirst');
      cluster.commit(2, 'g');
      cluster.expect(agree(cluster, 1, 2), 'n1 to hold the log of n2 and nothing else');
    },
  },
  {
    name: 'entries that arrive late and out of order do no harm',
    source: 'Raft §5.3',
    needs: ['datagrams'],
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 8 } },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const letGo = cluster.hold(({ to }) => to === 3);
      for (const command of ['b', 'c', 'd']) {
        cluster.propose(1, command);
        cluster.settle();
      }
      letGo('newestFirst');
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
      cluster.repeatAll();
      cluster.expect(cluster.leads(1), 'n1 to go on leading');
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
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.commit(1, 'b');
      // What is on its way to the disk counts as much as what is there.
      cluster.stall(2, 3);
      cluster.propose(1, 'c');
      cluster.settle();
      cluster.repeatAll();
      cluster.stall();
      cluster.settle();
      cluster.crash(2, 3);
      cluster.restart(2, 3);
      cluster.commit(1, 'd');
    },
  },
];
