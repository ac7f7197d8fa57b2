/** Facts about elections and votes (Raft §5.1, §5.2, §5.4.1). */
import type { Hold } from '../../cluster/index.ts';
import type { FactCluster } from './fact-cluster.ts';
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

export const ELECTION_FACTS: readonly Fact[] = [
  {
    name: 'a server that hears from no leader stands for election, and leads',
    source: 'Raft §5.2',
    play(cluster) {
      cluster.campaign(2, 3);
      cluster.expect(cluster.isLeader(2), 'n2 to lead, the only candidate');
    },
  },
  {
    name: 'a server without others leads, and commits',
    source: 'Raft §5.2',
    cluster: { servers: 1 },
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'alone');
    },
  },
  {
    name: 'a majority is enough to elect a leader',
    source: 'Raft §5.2',
    cluster: FIVE,
    play(cluster) {
      cluster.isolate(4, 5);
      cluster.elect(1);
    },
  },
  {
    name: 'less than a majority elects nobody',
    source: 'Raft §5.2',
    cluster: FIVE,
    play(cluster) {
      cluster.partition([1, 2]);
      cluster.campaign(1, 4);
      cluster.expect(!cluster.isLeader(1), 'no leader among two of five servers');
      cluster.heal();
      cluster.elect(1);
    },
  },
  {
    name: 'half of an even cluster elects nobody',
    source: 'Raft §5.2',
    cluster: { servers: 4 },
    play(cluster) {
      cluster.partition([1, 2], [3, 4]);
      cluster.campaign(1, 4);
      cluster.expect(!cluster.isLeader(1), 'no leader among two of four servers');
      cluster.heal();
      cluster.elect(1);
    },
  },
  {
    name: 'a split vote is followed by another election',
    source: 'Raft §5.2',
    cluster: { servers: 4 },
    play(cluster) {
      cluster.partition([1, 2], [3, 4]);
      cluster.electionTimeout(1);
      cluster.electionTimeout(3);
      cluster.settle();
      cluster.heal();
      cluster.elect(3);
    },
  },
  {
    name: 'a leader that was cut off follows its successor',
    source: 'Raft §5.1',
    play(cluster) {
      cluster.elect(1);
      cluster.isolate(1);
      cluster.elect(2);
      cluster.heal();
      cluster.heartbeat(1);
      cluster.commit(2, 'new');
      cluster.expect(!cluster.isLeader(1), 'n1 to follow the leader of a newer term');
    },
  },
  {
    name: 'a candidate follows the leader of its term',
    source: 'Raft §5.2',
    play(cluster) {
      cluster.electionTimeout(1);
      cluster.electionTimeout(2);
      cluster.settle();
      const leader = cluster.isLeader(2) ? 2 : 1;
      cluster.elect(leader);
      cluster.commit(leader, 'a');
      const roles = cluster.servers.filter((server) => cluster.view(server).role === 'follower');
      cluster.expect(roles.length === 2, `two followers of n${leader}`);
    },
  },
  {
    name: 'a leader of an older term is not obeyed',
    source: 'Raft §5.1',
    needs: ['datagrams'],
    cluster: FIVE,
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const held = cluster.intercept(({ from }) => from === 1);
      for (const command of ['old 1', 'old 2']) {
        cluster.propose(1, command);
        cluster.settle();
      }
      cluster.isolate(1);
      cluster.elect(2);
      for (const command of ['new 1', 'new 2', 'new 3']) cluster.commit(2, command);
      cluster.heal();
      cluster.release(held);
      cluster.commit(2, 'new 4');
    },
  },
  {
    name: 'a deposed leader takes no command into its log',
    source: 'Raft §5.3',
    mayMiss: true,
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      cluster.elect(2);
      cluster.heal();
      // n1 receives just one message from its successor.
      const held = cluster.hold(({ from }) => from === 1);
      cluster.heartbeat(2);
      cluster.require(
        !cluster.isLeader(1),
        'a leader that steps down for a heartbeat of its successor',
      );
      const before = cluster.view(1).log.lastIndex;
      cluster.propose(1, 'late');
      cluster.expect(
        cluster.view(1).log.lastIndex === before,
        'n1 to refuse or forward a command, as it follows n2',
      );
      cluster.release(held);
      cluster.commit(2, 'b');
    },
  },
  {
    name: 'a follower takes no command into its log',
    source: 'Raft §5.3',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(2);
      const before = cluster.view(2).log.lastIndex;
      cluster.propose(2, 'astray');
      cluster.settle();
      cluster.expect(cluster.view(2).log.lastIndex === before, 'the log of n2 to stay as it was');
      cluster.heal();
      cluster.commit(1, 'b');
    },
  },
];

/**
 * n1 and n2 campaign in the same term, and n3 votes for n1. Returns the hold on the vote request
 * from n2 to n3.
 */
function withLateCandidate(cluster: FactCluster): Hold {
  const requests = cluster.intercept(
    ({ from, to, meaning }) => from === 2 && to === 3 && meaning === 'vote request',
  );
  // Otherwise n2 would learn that it has lost.
  cluster.hold(({ to, meaning }) => to === 2 && (meaning === 'append' || meaning === 'heartbeat'));
  cluster.electionTimeout(1);
  cluster.electionTimeout(2);
  cluster.settle();
  cluster.expect(cluster.isLeader(1), 'n1 to lead with the vote of n3');
  return requests;
}

export const VOTE_FACTS: readonly Fact[] = [
  {
    name: 'a server votes once in a term',
    source: 'Raft §5.2',
    cluster: FIVE,
    play(cluster) {
      for (const candidate of [1, 2, 3]) cluster.electionTimeout(candidate);
      cluster.settle();
      const leaders = cluster.servers.filter((server) => cluster.isLeader(server));
      cluster.expect(leaders.length <= 1, 'at most one of three candidates to lead');
      cluster.elect(leaders[0] ?? 1);
    },
  },
  {
    name: 'a restarted server remembers its vote',
    source: 'Raft figure 2',
    needs: ['kinds of message', 'datagrams'],
    mayMiss: true,
    play(cluster) {
      const requests = withLateCandidate(cluster);
      cluster.crash(3);
      cluster.restartAndSettle(3);
      cluster.release(requests);
      cluster.expect(!cluster.isLeader(2), 'no second leader by a second vote of n3');
    },
  },
  {
    name: 'a vote is remembered, also if the term was known before',
    source: 'Raft figure 2',
    needs: ['datagrams'],
    cluster: FIVE,
    mayMiss: true,
    play(cluster) {
      cluster.elect(4);
      cluster.commit(4, 'a');
      cluster.isolate(1);
      cluster.commit(4, 'b');
      cluster.crashEach(1, 2, 3, 4, 5);
      cluster.restartAndSettle(1, 2, 3, 5);
      cluster.heal();
      // n3 rejects n1, whose log is out of date, and then votes for n2 in the same term.
      const requests = cluster.hold(({ from, to }) => from === 2 && to === 3);
      for (const server of [1, 2]) cluster.electionTimeout(server);
      cluster.settle();
      cluster.release(requests);
      const { term, votedFor } = cluster.view(3);
      cluster.require(votedFor === 2, 'a view that shows the vote of n3 for n2');
      cluster.crash(3);
      cluster.isolate(3);
      cluster.restartInTerm(3);
      const after = cluster.view(3);
      cluster.expect(
        after.term === term && after.votedFor === votedFor,
        `n3 to remember its vote for n${votedFor} in term ${term}`,
      );
    },
  },
  {
    name: 'a server that hears from the leader keeps its vote',
    source: 'Raft §5.2',
    needs: ['kinds of message', 'datagrams'],
    mayMiss: true,
    play(cluster) {
      const requests = withLateCandidate(cluster);
      cluster.heartbeat(1, 2);
      cluster.release(requests);
      cluster.expect(!cluster.isLeader(2), 'no second leader by a second vote of n3');
    },
  },
  {
    name: 'a vote leaves when it is durable',
    source: 'Raft figure 2',
    play(cluster) {
      cluster.stall(2, 3);
      cluster.campaign(1, 2);
      cluster.expect(!cluster.isLeader(1), 'n1 to wait for votes that are not on disk');
      cluster.crashEach(2, 3);
      cluster.stall();
      cluster.restartAndSettle(2, 3);
      cluster.elect(2);
    },
  },
  {
    name: 'a vote that arrives twice counts once',
    source: 'Raft §5.2',
    needs: ['datagrams'],
    cluster: FIVE,
    play(cluster) {
      cluster.partition([1, 2]);
      cluster.campaign(1, 2);
      cluster.redeliverAll();
      cluster.redeliverAll();
      cluster.expect(!cluster.isLeader(1), 'no leader with the votes of two of five servers');
      cluster.heal();
      cluster.elect(1);
    },
  },
  {
    name: 'a vote of an earlier term counts for nothing',
    source: 'Raft §5.2',
    needs: ['kinds of message', 'datagrams'],
    cluster: FIVE,
    play(cluster) {
      const votes = cluster.intercept(({ meaning }) => meaning === 'vote reply');
      cluster.campaign(1, 2);
      const requests = cluster.intercept(({ meaning }) => meaning === 'vote request');
      const { term } = cluster.view(1);
      for (let i = 0; i < 5 && cluster.view(1).term === term; i++) cluster.campaign(1);
      cluster.release(votes);
      cluster.expect(!cluster.isLeader(1), 'n1 not to lead by votes of an earlier term');
      cluster.release(requests);
      cluster.elect(1);
    },
  },
  {
    name: 'a server is free to vote again in a new term',
    source: 'Raft §5.1',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.crash(1);
      cluster.elect(2);
      cluster.commit(2, 'b');
    },
  },
  {
    name: 'a candidate whose log ends in an older term gets no vote, however long it is',
    source: 'Raft §5.4.1',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      for (const command of ['b', 'c', 'd', 'e']) cluster.propose(1, command);
      cluster.settle();
      cluster.elect(2);
      cluster.commit(2, 'kept');
      cluster.crash(2);
      cluster.crash(1);
      cluster.restartAndSettle(1);
      cluster.heal();
      cluster.campaign(1, 5);
      cluster.expect(!cluster.isLeader(1), 'n1 not to lead, as it lacks what is committed');
      cluster.elect(3);
      cluster.commit(3, 'f');
    },
  },
  {
    name: 'a candidate with a shorter log of the same term gets no vote',
    source: 'Raft §5.4.1',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(3);
      cluster.commit(1, 'b');
      cluster.crash(1);
      cluster.heal();
      cluster.campaign(3, 5);
      cluster.expect(!cluster.isLeader(3), 'n3 not to lead, as it lacks what is committed');
      cluster.elect(2);
    },
  },
  {
    name: 'a candidate whose log ends in a newer term gets votes, however short it is',
    source: 'Raft §5.4.1',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      for (const command of ['b', 'c', 'd', 'e']) cluster.propose(1, command);
      cluster.settle();
      cluster.elect(2);
      cluster.commit(2, 'f');
      cluster.crashEach(1, 3);
      cluster.restartAndSettle(1);
      cluster.crash(2);
      cluster.restartAndSettle(2);
      cluster.heal();
      cluster.elect(2);
      cluster.commit(2, 'g');
    },
  },
];
