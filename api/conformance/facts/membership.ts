/** Facts about membership changes (Dissertation, chapter 4; Raft §6). */
import type { PeerId } from '../../../contract/index.ts';
import type { FactCluster } from './fact-cluster.ts';
import type { Fact } from './fact.ts';

/** Three voters and two learners. */
const WITH_LEARNERS = { servers: 5, bootstrap: { voters: [1, 2, 3], learners: [4, 5] } } as const;

/** Three voters, and two servers that are not members yet. */
const WITH_NON_MEMBERS = {
  servers: 5,
  bootstrap: { voters: [1, 2, 3], learners: [] },
} as const;

/** Asks `leader` for a new configuration, and settles. */
function change(
  cluster: FactCluster,
  leader: PeerId,
  voters: readonly PeerId[],
  learners: readonly PeerId[] = [],
): void {
  const id = `${voters.join()} ${learners.join()}`;
  cluster.ask(leader, { type: 'reconfigure', id, voters, learners });
  cluster.settle();
}

/** Like {@link change}, for a change that the leader must append although it cannot finish it. */
function begin(
  cluster: FactCluster,
  leader: PeerId,
  voters: readonly PeerId[],
  learners: readonly PeerId[] = [],
): void {
  const before = cluster.view(leader).log.lastIndex;
  change(cluster, leader, voters, learners);
  const first = cluster.view(leader).log.entryAt(before + 1);
  const hasBegun = first !== undefined && first.kind !== 'noop';
  cluster.require(hasBegun, 'a leader that appends this change at once');
}

/** Elects `leader` and commits an entry of its term, which a membership change requires. */
function lead(cluster: FactCluster, leader: PeerId): void {
  cluster.elect(leader);
  cluster.commit(leader, `n${leader} leads`);
}

function expectVoters(cluster: FactCluster, server: PeerId, voters: readonly PeerId[]): void {
  const found = cluster.configuration(server);
  const isRight = found.voters.toSorted((a, b) => a - b).join() === voters.join();
  cluster.expect(
    isRight && found.outgoing.length === 0,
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
      const before = cluster.appliedIndex(1);
      cluster.partition([1, 4, 5]);
      cluster.propose(1, 'a');
      cluster.heartbeat(1, 2);
      cluster.expect(cluster.appliedIndex(1) === before, 'n1 not to commit with learners');
    },
  },
  {
    name: 'a learner neither votes nor leads',
    source: 'Dissertation §4.2.1',
    cluster: WITH_LEARNERS,
    play(cluster) {
      cluster.campaign(4, 3);
      // n4 may have stepped down already, as a leader that is not a voter does.
      const hasLed = cluster.isLeader(4) || cluster.view(1).leader === 4;
      cluster.expect(!hasLed, 'n4 not to lead, as it is a learner');
      cluster.partition([1, 4, 5]);
      cluster.campaign(1, 4);
      cluster.expect(!cluster.isLeader(1), 'n1 not to lead by the votes of learners');
      cluster.heal();
      cluster.elect(1);
    },
  },
  {
    name: 'a server that joins gets the log, and counts',
    source: 'Dissertation §4.1',
    cluster: WITH_NON_MEMBERS,
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [1, 2, 3, 4]);
      cluster.converge(1);
      expectVoters(cluster, 4, [1, 2, 3, 4]);
      cluster.partition([1, 2]);
      const before = cluster.appliedIndex(1);
      cluster.propose(1, 'a');
      cluster.heartbeat(1);
      cluster.expect(cluster.appliedIndex(1) === before, 'n1 to need three of four');
    },
  },
  {
    name: 'a leader that is removed goes when the others can do without it',
    source: 'Dissertation §4.2.2',
    mayMiss: true,
    play(cluster) {
      cluster.require((cluster.tested.minVoters ?? 1) <= 2, 'a `minVoters` of at most 2');
      lead(cluster, 1);
      change(cluster, 1, [2, 3]);
      cluster.heartbeat(1, 3);
      cluster.expect(!cluster.isLeader(1), 'n1 to step down when its removal is committed');
      cluster.elect(2);
      cluster.commit(2, 'a');
      expectVoters(cluster, 2, [2, 3]);
    },
  },
  {
    name: 'a commit during a change needs a majority of the old voters',
    source: 'Raft §6',
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      const before = cluster.appliedIndex(1);
      cluster.partition([1, 4, 5]);
      change(cluster, 1, [1, 4, 5]);
      cluster.heartbeat(1, 3);
      cluster.expect(cluster.appliedIndex(1) === before, 'n1 not to commit with new voters alone');
      cluster.heal();
      cluster.converge(1);
      const hasChanged = cluster.configuration(1).voters.some((id) => id > 3);
      cluster.require(hasChanged, 'a leader that accepts a change of several voters');
      expectVoters(cluster, 1, [1, 4, 5]);
    },
  },
  {
    name: 'a commit during a change needs a majority of the new voters',
    source: 'Raft §6',
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      const before = cluster.appliedIndex(1);
      cluster.partition([1, 2, 3]);
      begin(cluster, 1, [3, 4, 5]);
      cluster.propose(1, 'a');
      cluster.heartbeat(1, 3);
      // With single-server changes, three of four servers may commit the first one.
      cluster.expect(
        cluster.appliedIndex(1) <= before + 2,
        'n1 not to end the change without n4 and n5',
      );
    },
  },
  {
    name: 'the only voter does not bring in others by itself',
    source: 'Raft §6',
    cluster: { servers: 3, bootstrap: { voters: [1], learners: [2, 3] } },
    mayMiss: true,
    play(cluster) {
      cluster.require((cluster.tested.minVoters ?? 1) <= 1, 'a `minVoters` of 1');
      lead(cluster, 1);
      const before = cluster.appliedIndex(1);
      cluster.isolate(1);
      begin(cluster, 1, [1, 2, 3]);
      cluster.heartbeat(1, 2);
      const first = cluster.view(1).log.entryAt(before + 1);
      const addsOne = first?.kind === 'config' && first.configuration.outgoing.length === 0;
      if (addsOne || cluster.declares('applied-configurations')) {
        // The old voter may commit the first change alone, and needs the new ones from then on.
        cluster.propose(1, 'alone');
        cluster.settle();
        const isStuck = cluster.appliedIndex(1) <= before + 1;
        cluster.expect(isStuck, 'n1 to commit nothing after the change without the new voters');
      } else {
        cluster.expect(cluster.appliedIndex(1) === before, 'n1 not to commit the new voters alone');
      }
      cluster.heal();
      cluster.commit(1, 'a');
    },
  },
  {
    name: 'an election during a change needs a majority of the old voters',
    source: 'Raft §6',
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      cluster.partition([1, 4, 5]);
      begin(cluster, 1, [1, 4, 5]);
      cluster.heartbeat(1, 2);
      cluster.crash(1);
      cluster.campaign(4, 4);
      cluster.expect(!cluster.isLeader(4), 'n4 not to lead by the votes of new voters alone');
    },
  },
  {
    name: 'a change waits for the one before it',
    source: 'Dissertation §4.1',
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      begin(cluster, 1, [1, 2, 3, 4]);
      const before = cluster.view(1).log.lastIndex;
      change(cluster, 1, [1, 2, 3, 5]);
      // A leader may append a no-op in place of a change that it rejects.
      const { log } = cluster.view(1);
      const added = Array.from({ length: log.lastIndex - before }, (_, i) => before + 1 + i);
      cluster.expect(
        added.every((index) => log.entryAt(index)?.kind === 'noop'),
        'n1 to append no second configuration before the first is committed',
      );
    },
  },
  {
    name: 'a new leader changes nothing before it has committed an entry of its own',
    source: 'D. Ongaro, raft-dev, 10 July 2015',
    needs: ['configurations when appended'],
    cluster: { ...WITH_NON_MEMBERS, raft: { noopOnElection: false } },
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      cluster.crash(1);
      cluster.elect(2);
      cluster.requireNoEntry(2);
      const { log } = cluster.view(2);
      change(cluster, 2, [1, 2, 3, 4]);
      const next = cluster.view(2).log.entryAt(log.lastIndex + 1);
      cluster.expect(next?.kind !== 'config', 'n2 to begin with another entry, or to refuse');
      cluster.commit(2, 'a');
      change(cluster, 2, [1, 2, 3, 4]);
      cluster.converge(2);
      expectVoters(cluster, 2, [1, 2, 3, 4]);
    },
  },
  {
    name: 'a configuration that is removed from the log is in effect no more',
    source: 'Dissertation §4.1',
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      begin(cluster, 1, [1, 2]);
      cluster.elect(2);
      cluster.commit(2, 'a');
      cluster.heal();
      cluster.commit(2, 'b');
      cluster.crash(2);
      cluster.elect(1);
      cluster.commit(1, 'c');
    },
  },
  {
    name: 'a restarted server uses the newest configuration in its log',
    source: 'Dissertation §4.1',
    cluster: WITH_NON_MEMBERS,
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [1, 2, 3, 4]);
      cluster.converge(1);
      cluster.crashEach(1, 2, 3, 4);
      cluster.restartAndSettle(1, 2, 3, 4);
      // Otherwise it must first learn again that the configuration is committed.
      if (!cluster.declares('applied-configurations')) expectVoters(cluster, 2, [1, 2, 3, 4]);
      cluster.elect(2);
      cluster.commit(2, 'a');
      expectVoters(cluster, 2, [1, 2, 3, 4]);
    },
  },
];

/** Facts about changes that are interrupted by the loss of the leader or by a snapshot. */

export const INTERRUPTED_CHANGE_FACTS: readonly Fact[] = [
  {
    name: 'a change goes on under the next leader',
    source: 'Dissertation §4.3',
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      const held = cluster.hold(({ to }) => to === 1);
      begin(cluster, 1, [2, 4, 5]);
      cluster.heartbeat(1, 2);
      cluster.crash(1);
      cluster.release(held);
      cluster.elect(2);
      cluster.commit(2, 'a');
      cluster.converge(2);
      // With single-server changes, the operator has to request the remainder again.
      const { outgoing } = cluster.configuration(2);
      cluster.expect(outgoing.length === 0, 'n2 to end the joint change that n1 began');
    },
  },
  {
    name: 'a server whose removal is not committed may still lead',
    source: 'Dissertation §4.2.2',
    cluster: { servers: 4 },
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      begin(cluster, 1, [2, 3, 4]);
      cluster.crashEach(1, 4);
      cluster.restartAndSettle(1);
      cluster.heal();
      // Only n1 holds the change. Without n4 the others need its vote, which it denies them.
      for (let round = 0; round < 3; round++) {
        for (const voter of [2, 3, 1, 1]) cluster.campaign(voter);
      }
      cluster.elect(2);
      cluster.commit(2, 'a');
    },
  },
  {
    name: 'a voter that a change demotes votes for itself until the change is over',
    source: 'Dissertation §4.3',
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      cluster.isolate(1);
      begin(cluster, 1, [2, 4, 5], [1]);
      cluster.crashEach(1, 3);
      cluster.restartAndSettle(1);
      cluster.heal();
      // Only n1 holds the change, and the old voters have no majority without it.
      for (let round = 0; round < 3; round++) {
        for (const voter of [2, 1, 1]) cluster.campaign(voter);
      }
      cluster.elect(2);
      cluster.commit(2, 'a');
    },
  },
  {
    name: 'a snapshot carries the configuration',
    source: 'Dissertation §5.1',
    needs: ['snapshots'],
    cluster: WITH_NON_MEMBERS,
    mayMiss: true,
    play(cluster) {
      lead(cluster, 1);
      change(cluster, 1, [1, 2, 3, 4]);
      cluster.converge(1);
      cluster.commit(1, 'a');
      for (const server of [1, 2, 3, 4]) cluster.snapshotAndSettle(server);
      change(cluster, 1, [1, 2, 3, 4], [5]);
      cluster.commit(1, 'b');
      cluster.snapshotAndSettle(1);
      cluster.require(cluster.hasSnapshot(1), 'a server that stores the snapshot of its service');
      cluster.crash(1);
      cluster.restartAndSettle(1);
      expectVoters(cluster, 1, [1, 2, 3, 4]);
      cluster.elect(1);
      cluster.commit(1, 'c');
    },
  },
];
