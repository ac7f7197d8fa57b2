/** Facts about pre-votes and leadership transfer (Dissertation §9.6, §3.10). */
import type { Fact } from './fact.ts';

export const LEADERSHIP_FACTS: readonly Fact[] = [
  {
    name: 'a server that cannot win does not raise its term',
    source: 'Dissertation §9.6',
    needs: ['pre-vote'],
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const { term } = cluster.view(3);
      cluster.isolate(3);
      cluster.campaign(3, 5);
      cluster.expect(cluster.view(3).term === term, `n3 to stay in term ${term}`);
      cluster.heal();
      cluster.commit(1, 'b');
    },
  },
  {
    name: 'a server that hears from a leader refuses a pre-vote',
    source: 'Dissertation §9.6',
    needs: ['pre-vote'],
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const { term } = cluster.view(1);
      cluster.hold(({ from, to }) => from === 1 && to === 3);
      cluster.heartbeat(1, 2);
      cluster.campaign(3, 4);
      cluster.expect(
        !cluster.isLeader(3) && cluster.view(1).term === term,
        'n2 to keep supporting n1',
      );
    },
  },
  {
    name: 'support in a pre-vote is no vote',
    source: 'Dissertation §9.6',
    needs: ['pre-vote', 'kinds of message'],
    cluster: { servers: 5 },
    play(cluster) {
      const replies = cluster.intercept(
        ({ from, meaning }) => from > 3 && meaning === 'pre-vote reply',
      );
      cluster.hold(({ meaning }) => meaning === 'vote request');
      cluster.campaign(1);
      cluster.release(replies);
      cluster.expect(!cluster.isLeader(1), 'n1 not to lead without votes');
    },
  },
  {
    name: 'a pre-vote of another term is answered',
    source: 'Raft §5.1',
    needs: ['pre-vote'],
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      cluster.elect(2);
      cluster.commit(2, 'b');
      cluster.crashEach(1, 2, 3);
      cluster.restartAndSettle(1, 2);
      cluster.heal();
      cluster.elect(2);
      cluster.commit(2, 'c');
    },
  },
  {
    name: 'the server with the newest log learns of a newer term, although nobody leads',
    source: 'Dissertation §9.6',
    needs: ['pre-vote'],
    cluster: { raft: { noopOnElection: false } },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      cluster.propose(1, 'b');
      cluster.elect(2);
      cluster.crashEach(1, 2, 3);
      cluster.restartAndSettle(1, 2);
      cluster.heal();
      const isLed = (): boolean => cluster.isLeader(1) || cluster.isLeader(2);
      for (let round = 0; round < 6 && !isLed(); round++) cluster.campaign(1 + (round % 2), 2);
      cluster.expect(isLed(), 'n1 or n2 to lead, as they are a majority');
    },
  },
  {
    name: 'two servers that seek support at once do not refuse each other for ever',
    source: 'Dissertation §9.6',
    needs: ['pre-vote'],
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.crash(1);
      for (let round = 0; round < 6; round++) {
        cluster.electionTimeout(2);
        cluster.electionTimeout(3);
      }
      cluster.settle();
      cluster.elect(2);
      cluster.commit(2, 'b');
    },
  },
  {
    name: 'a leader hands over to the server that an operator names',
    source: 'Dissertation §3.10',
    needs: ['transfer'],
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.ask(1, { type: 'transfer', to: 3 });
      cluster.settle();
      cluster.heartbeat(1, 2);
      cluster.expect(cluster.isLeader(3), 'n3 to lead');
      cluster.commit(3, 'b');
    },
  },
  {
    name: 'a successor that lags behind is brought up to date first',
    source: 'Dissertation §3.10',
    needs: ['transfer'],
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(3);
      for (const command of ['b', 'c']) cluster.commit(1, command);
      cluster.heal();
      cluster.ask(1, { type: 'transfer', to: 3 });
      cluster.settle();
      cluster.heartbeat(1, 4);
      cluster.expect(cluster.isLeader(3), 'n3 to lead');
      cluster.commit(3, 'd');
    },
  },
  {
    name: 'a learner does not take over',
    source: 'Dissertation §4.2.1',
    needs: ['transfer', 'reconfigure'],
    cluster: { servers: 4, bootstrap: { voters: [1, 2, 3], learners: [4] } },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      // A transfer to a voter shows that the request is heeded at all.
      cluster.ask(1, { type: 'transfer', to: 2 });
      cluster.settle();
      cluster.heartbeat(1, 2);
      cluster.expect(cluster.isLeader(2), 'n2 to lead');
      cluster.commit(2, 'b');
      cluster.ask(2, { type: 'transfer', to: 4 });
      cluster.settle();
      cluster.heartbeat(2, 2);
      cluster.expect(!cluster.isLeader(4), 'n4 not to lead, as it is a learner');
    },
  },
];
