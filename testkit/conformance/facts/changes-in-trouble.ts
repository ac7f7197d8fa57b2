/** Facts: what becomes of a change when its leader is gone (Dissertation, chapter 4). */
import type { Fact } from './fact.ts';
import { change, expectVoters, lead, WITH_STRANGERS } from './membership.ts';

export const TROUBLED_CHANGE_FACTS: readonly Fact[] = [
  {
    name: 'a change goes on under the next leader',
    source: 'Dissertation §4.3',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      const letGo = cluster.hold(({ to }) => to === 1);
      change(cluster, 1, [2, 4, 5]);
      cluster.beat(1, 2);
      cluster.crash(1);
      letGo();
      cluster.elect(2);
      cluster.commit(2, 'a');
      cluster.converge(2);
      // Where changes go one server at a time, the operator asks for the rest again.
      const { outgoing = [] } = cluster.view(2).configuration ?? {};
      cluster.expect(outgoing.length === 0, 'n2 to end the joint change that n1 began');
    },
  },
  {
    name: 'a server whose removal is not committed may still lead',
    source: 'Dissertation §4.2.2',
    cluster: { servers: 4 },
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      change(cluster, 1, [2, 3, 4]);
      cluster.crash(1, 4);
      cluster.restart(1);
      cluster.reunite();
      // Only n1 holds the change. Without n4 the others need its vote, which it refuses them.
      for (let round = 0; round < 3; round++) {
        for (const voter of [2, 3, 1, 1]) cluster.stand(voter);
      }
      cluster.elect(2);
      cluster.commit(2, 'a');
    },
  },
  {
    name: 'a voter that a change demotes votes for itself until the change is over',
    source: 'Dissertation §4.3',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      change(cluster, 1, [2, 4, 5], [1]);
      cluster.crash(1, 3);
      cluster.restart(1);
      cluster.reunite();
      // Only n1 holds the change, and the old voters have no majority without it.
      for (let round = 0; round < 3; round++) {
        for (const voter of [2, 1, 1]) cluster.stand(voter);
      }
      cluster.elect(2);
      cluster.commit(2, 'a');
    },
  },
  {
    name: 'a snapshot carries the configuration',
    source: 'Dissertation §5.1',
    needs: ['snapshots'],
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [1, 2, 3, 4]);
      cluster.converge(1);
      cluster.commit(1, 'a');
      for (const server of [1, 2, 3, 4]) cluster.snapshot(server);
      change(cluster, 1, [1, 2, 3, 4], [5]);
      cluster.commit(1, 'b');
      cluster.snapshot(1);
      cluster.crash(1);
      cluster.restart(1);
      expectVoters(cluster, 1, [1, 2, 3, 4]);
      cluster.elect(1);
      cluster.commit(1, 'c');
    },
  },
];
