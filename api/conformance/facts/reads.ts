/** Facts about reads, with and without leases (Dissertation §6.4). */
import type { Fact } from './fact.ts';

export const READ_FACTS: readonly Fact[] = [
  {
    name: 'a leader that was cut off answers no read from the past',
    source: 'Dissertation §6.4',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      cluster.elect(2);
      cluster.commit(2, 'b');
      // Fresh Reads checks the answer, if there is one.
      cluster.ask(1, { type: 'read', id: 'stale' });
      cluster.settle();
      cluster.heal();
      cluster.commit(2, 'c');
      cluster.read(2);
    },
  },
  {
    name: 'a follower that was cut off answers no read from the past',
    source: 'Dissertation §6.4',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(3);
      cluster.commit(1, 'b');
      cluster.ask(3, { type: 'read', id: 'stale' });
      cluster.settle();
      cluster.heal();
      cluster.commit(1, 'c');
      cluster.read(1);
    },
  },
  {
    name: 'a new leader answers reads with all that is committed',
    source: 'Dissertation §6.4',
    cluster: { raft: { noopOnElection: false } },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.propose(1, 'b');
      cluster.settle();
      cluster.crash(1);
      cluster.elect(2);
      // It may reject this read, as it has not committed an entry of its own yet.
      cluster.ask(2, { type: 'read', id: 'fresh' });
      cluster.settle();
      cluster.commit(2, 'c');
      cluster.read(2);
    },
  },
  {
    name: 'a leader that hands over answers no read from the past',
    source: 'Dissertation §6.4.1',
    needs: ['transfer'],
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.heartbeat(1, 2);
      const inbox = cluster.hold(({ to }) => to === 1);
      cluster.ask(1, { type: 'transfer', to: 2 });
      cluster.settle();
      cluster.require(cluster.isLeader(2), 'a transfer without a further reply to the old leader');
      cluster.propose(2, 'b');
      cluster.settle();
      cluster.ask(1, { type: 'read', id: 'stale' });
      cluster.release(inbox);
      cluster.commit(2, 'c');
      cluster.read(2);
    },
  },
  {
    name: 'a leader answers no read from the past although its followers have restarted',
    source: 'Dissertation §6.4.1',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.partition([1, 3]);
      cluster.heartbeat(1, 2);
      cluster.crash(3);
      cluster.partition([2, 3]);
      cluster.restartAndSettle(3);
      cluster.campaign(2, 3);
      cluster.propose(2, 'b');
      cluster.settle();
      cluster.ask(1, { type: 'read', id: 'stale' });
      cluster.settle();
      cluster.heal();
      cluster.elect(2);
      cluster.commit(2, 'c');
      cluster.read(2);
    },
  },
];
