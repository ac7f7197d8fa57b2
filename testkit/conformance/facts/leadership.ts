/** Facts: pre-votes and leadership transfer (Dissertation §9.6, §3.10). */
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
      cluster.stand(3, 5);
      cluster.expect(cluster.view(3).term === term, `n3 to stay in term ${term}`);
      cluster.reunite();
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
      cluster.beat(1, 2);
      cluster.stand(3, 4);
      cluster.expect(!cluster.leads(3) && cluster.view(1).term === term, 'n2 to stand by n1');
    },
  },
  {
    name: 'support in a pre-vote is no vote',
    source: 'Dissertation §9.6',
    needs: ['pre-vote', 'kinds of message'],
    cluster: { servers: 5 },
    play(cluster) {
      const letSupport = cluster.hold(
        ({ from, meaning }) => from > 3 && meaning === 'pre-vote reply',
      );
      cluster.hold(({ meaning }) => meaning === 'vote request');
      cluster.stand(1);
      letSupport();
      cluster.expect(!cluster.leads(1), 'n1 not to lead without votes');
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
      cluster.crash(1, 2, 3);
      cluster.restart(1, 2);
      cluster.reunite();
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
      cluster.crash(1, 2, 3);
      cluster.restart(1, 2);
      cluster.reunite();
      const isLed = (): boolean => cluster.leads(1) || cluster.leads(2);
      for (let round = 0; round < 6 && !isLed(); round++) cluster.stand(1 + (round % 2), 2);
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
        cluster.timeout(2);
        cluster.timeout(3);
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
      cluster.beat(1, 2);
      cluster.expect(cluster.leads(3), 'n3 to lead');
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
      cluster.reunite();
      cluster.ask(1, { type: 'transfer', to: 3 });
      cluster.settle();
      cluster.beat(1, 4);
      cluster.expect(cluster.leads(3), 'n3 to lead');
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
      cluster.ask(1, { type: 'transfer', to: 4 });
      cluster.settle();
      cluster.beat(1, 2);
      cluster.expect(!cluster.leads(4), 'n4 not to lead, as it learns');
    },
  },
];
