/** Facts: clusters that change (Dissertation, chapter 4; Raft §6). */
import type { Configuration, PeerId } from '../../../contract/index.ts';
import type { DrivenCluster } from '../driven/driven-cluster.ts';
import type { Fact } from './fact.ts';

/** Three voters, and two servers that learn. */
const WITH_LEARNERS = { servers: 5, bootstrap: { voters: [1, 2, 3], learners: [4, 5] } } as const;

/** Three voters, and two servers from outside. */
export const WITH_STRANGERS = {
  servers: 5,
  bootstrap: { voters: [1, 2, 3], learners: [] },
} as const;

/** An operator wants these servers to vote, and those to learn. Returns the index in the answer, as `ask` does. */
export function change(
  cluster: DrivenCluster,
  leader: PeerId,
  voters: readonly PeerId[],
  learners: readonly PeerId[] = [],
): number {
  const id = `${voters.join()} ${learners.join()}`;
  const index = cluster.ask(leader, { type: 'reconfigure', id, voters, learners });
  cluster.settle();
  return index;
}

/** `leader` has committed an entry of its term, without which it must not change the cluster. */
export function lead(cluster: DrivenCluster, leader: PeerId): void {
  cluster.elect(leader);
  cluster.commit(leader, `n${leader} leads`);
}

export function expectVoters(
  cluster: DrivenCluster,
  server: PeerId,
  voters: readonly PeerId[],
): void {
  const found: Partial<Configuration> = cluster.view(server).configuration ?? {};
  const isRight = found.voters?.toSorted((a, b) => a - b).join() === voters.join();
  cluster.expect(
    isRight && found.outgoing?.length === 0,
    `n${server} to know the voters ${voters.join(', ')}, found ${JSON.stringify(found)}`,
  );
}

export const MEMBERSHIP_FACTS: readonly Fact[] = [
  {
    name: 'a learner gets the log, and applies it',
    source: 'Dissertation §4.2.1',
    cluster: WITH_LEARNERS,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
    },
  },
  {
    name: 'a learner does not count for a commit',
    source: 'Dissertation §4.2.1',
    cluster: WITH_LEARNERS,
    play(cluster) {
      lead(cluster, 1);
      const before = cluster.applied(1);
      cluster.divide([1, 4, 5]);
      cluster.propose(1, 'a');
      cluster.beat(1, 2);
      cluster.expect(cluster.applied(1) === before, 'n1 not to commit with learners');
    },
  },
  {
    name: 'a learner neither votes nor leads',
    source: 'Dissertation §4.2.1',
    cluster: WITH_LEARNERS,
    play(cluster) {
      cluster.stand(4, 3);
      // It may have gone again already, as leaders do that are no voters.
      const hasLed = cluster.leads(4) || cluster.view(1).leader === 4;
      cluster.expect(!hasLed, 'n4 not to lead, as it learns');
      cluster.divide([1, 4, 5]);
      cluster.stand(1, 4);
      cluster.expect(!cluster.leads(1), 'n1 not to lead by the votes of learners');
    },
  },
  {
    name: 'a server that joins gets the log, and counts',
    source: 'Dissertation §4.1',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [1, 2, 3, 4]);
      cluster.converge(1);
      expectVoters(cluster, 4, [1, 2, 3, 4]);
      cluster.divide([1, 2]);
      const before = cluster.applied(1);
      cluster.propose(1, 'a');
      cluster.beat(1);
      cluster.expect(cluster.applied(1) === before, 'n1 to need three of four');
    },
  },
  {
    name: 'a leader that is removed goes when the others can do without it',
    source: 'Dissertation §4.2.2',
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [2, 3]);
      cluster.beat(1, 3);
      cluster.expect(!cluster.leads(1), 'n1 to step down when its removal is committed');
      cluster.elect(2);
      cluster.commit(2, 'a');
      expectVoters(cluster, 2, [2, 3]);
    },
  },
  {
    name: 'a commit during a change needs a majority of the old voters',
    source: 'Raft §6',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      const before = cluster.applied(1);
      cluster.divide([1, 4, 5]);
      change(cluster, 1, [1, 4, 5]);
      cluster.beat(1, 3);
      cluster.expect(cluster.applied(1) === before, 'n1 not to commit with new voters alone');
      cluster.reunite();
      cluster.converge(1);
      expectVoters(cluster, 1, [1, 4, 5]);
    },
  },
  {
    name: 'a commit during a change needs a majority of the new voters',
    source: 'Raft §6',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      const before = cluster.applied(1);
      cluster.divide([1, 2, 3]);
      change(cluster, 1, [3, 4, 5]);
      cluster.propose(1, 'a');
      cluster.beat(1, 3);
      // One at a time, the first of them may be committed by three of four.
      cluster.expect(
        cluster.applied(1) <= before + 2,
        'n1 not to end the change without n4 and n5',
      );
    },
  },
  {
    name: 'the only voter does not bring in others by itself',
    source: 'Raft §6',
    cluster: { servers: 3, bootstrap: { voters: [1], learners: [2, 3] } },
    play(cluster) {
      lead(cluster, 1);
      const before = cluster.applied(1);
      cluster.isolate(1);
      change(cluster, 1, [1, 2, 3]);
      cluster.beat(1, 2);
      cluster.expect(cluster.applied(1) === before, 'n1 not to commit the new voters alone');
      cluster.reunite();
      cluster.commit(1, 'a');
    },
  },
  {
    name: 'an election during a change needs a majority of the old voters',
    source: 'Raft §6',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      cluster.divide([1, 4, 5]);
      change(cluster, 1, [1, 4, 5]);
      cluster.beat(1, 2);
      cluster.crash(1);
      cluster.stand(4, 4);
      cluster.expect(!cluster.leads(4), 'n4 not to lead by the votes of new voters alone');
    },
  },
  {
    name: 'a change waits for the one before it',
    source: 'Dissertation §4.1',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      change(cluster, 1, [1, 2, 3, 4]);
      const before = cluster.view(1).log.lastIndex;
      change(cluster, 1, [1, 2, 3, 5]);
      cluster.expect(
        cluster.view(1).log.lastIndex === before,
        'n1 to append no second configuration before the first is committed',
      );
    },
  },
  {
    name: 'a new leader changes nothing before it has committed an entry of its own',
    source: 'D. Ongaro, raft-dev, 10 July 2015',
    cluster: { ...WITH_STRANGERS, raft: { noopOnElection: false } },
    play(cluster) {
      lead(cluster, 1);
      cluster.crash(1);
      cluster.elect(2);
      const { log, term } = cluster.view(2);
      if (log.lastTerm === term) return;
      change(cluster, 2, [1, 2, 3, 4]);
      const next = cluster.view(2).log.entryAt(log.lastIndex + 1);
      cluster.expect(next?.kind !== 'config', 'n2 to begin with another entry, or to refuse');
    },
  },
  {
    name: 'a configuration that is removed from the log is in effect no more',
    source: 'Dissertation §4.1',
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      change(cluster, 1, [1, 2]);
      cluster.elect(2);
      cluster.commit(2, 'a');
      cluster.reunite();
      cluster.commit(2, 'b');
      cluster.crash(2);
      cluster.elect(1);
      cluster.commit(1, 'c');
    },
  },
  {
    name: 'a restarted server uses the newest configuration in its log',
    source: 'Dissertation §4.1',
    cluster: WITH_STRANGERS,
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [1, 2, 3, 4]);
      cluster.converge(1);
      cluster.crash(1, 2, 3, 4);
      cluster.restart(1, 2, 3, 4);
      expectVoters(cluster, 2, [1, 2, 3, 4]);
      cluster.elect(2);
      cluster.commit(2, 'a');
    },
  },
];
