/** Facts: what a leader may conclude from answers (Raft §5.3; figure 2, matchIndex and nextIndex). */
import type { Fact } from './fact.ts';
import { agree } from './replication.ts';

const FIVE = { servers: 5 } as const;

export const ACKNOWLEDGEMENT_FACTS: readonly Fact[] = [
  {
    name: 'acknowledgements that overtake each other do not set a leader back',
    source: 'Raft figure 2',
    needs: ['datagrams'],
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 8 } },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const letGo = cluster.hold(({ to }) => to === 1);
      for (const command of ['b', 'c', 'd']) {
        cluster.propose(1, command);
        cluster.settle();
      }
      const before = cluster.applied(1);
      letGo('newestFirst');
      cluster.converge(1, before);
    },
  },
  {
    name: 'an acknowledgement counts for what it answers, not for what the leader has by then',
    source: 'Raft figure 2',
    cluster: { servers: 3 },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const letGo = cluster.hold(({ to }) => to === 1);
      cluster.propose(1, 'b');
      cluster.settle();
      cluster.isolate(1);
      const index = cluster.view(1).log.lastIndex;
      for (const command of ['c', 'd']) cluster.propose(1, command);
      cluster.settle();
      letGo();
      cluster.expect(cluster.applied(1) <= index, `n1 to commit nothing behind ${index}`);
      cluster.reunite();
      cluster.commit(1, 'e');
    },
  },
  {
    name: 'an acknowledgement of an earlier leadership says nothing about this one',
    source: 'Raft §5.3',
    needs: ['datagrams'],
    cluster: FIVE,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      // n3 acknowledges entries of n1, and n2 has them replaced before n1 learns of it.
      const letGo = cluster.hold(({ from, to }) => from === 3 && to === 1);
      cluster.divide([1, 3]);
      for (let i = 0; i < 8; i++) cluster.propose(1, `old ${i}`);
      cluster.settle();
      cluster.divide([2, 4, 5]);
      cluster.elect(2);
      cluster.reunite();
      cluster.commit(2, 'b');
      cluster.elect(1);
      cluster.divide([1, 2]);
      const before = cluster.applied(1);
      for (let i = 0; i < 8; i++) cluster.propose(1, `new ${i}`);
      cluster.settle();
      letGo();
      cluster.expect(cluster.applied(1) === before, 'n1 not to commit what two of five hold');
      cluster.reunite();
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
      cluster.campaign(2);
      cluster.isolate(2);
      for (const command of ['d', 'e', 'f']) cluster.propose(2, command);
      cluster.settle();
      // Now n1 gets an entry of a newer term on top of those that n2 has never seen.
      cluster.campaign(1);
      cluster.isolate(1);
      cluster.propose(1, 'g');
      cluster.settle();
      const leader = [2, 3].find((server) => cluster.campaign(server)) ?? 4;
      cluster.reunite();
      cluster.commit(leader, 'h');
      cluster.expect(agree(cluster, leader, 1), `n1 to hold the log of n${leader}`);
    },
  },
];
