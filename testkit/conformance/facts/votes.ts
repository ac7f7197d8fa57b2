/** Facts: who gets a vote, and how often (Raft §5.2, §5.4.1). */
import type { DrivenCluster } from '../driven/driven-cluster.ts';
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

/** n1 and n2 stand in the same term, and n3 votes for n1. Returns what makes it hear of n2. */
function withLateCandidate(cluster: DrivenCluster): () => void {
  const letAsk = cluster.hold(
    ({ from, to, meaning }) => from === 2 && to === 3 && meaning === 'vote request',
  );
  // Or n2 would learn that it has lost.
  cluster.hold(({ to, meaning }) => to === 2 && (meaning === 'append' || meaning === 'heartbeat'));
  cluster.timeout(1);
  cluster.timeout(2);
  cluster.settle();
  cluster.expect(cluster.leads(1), 'n1 to lead with the vote of n3');
  return letAsk;
}

export const VOTE_FACTS: readonly Fact[] = [
  {
    name: 'a server votes once in a term',
    source: 'Raft §5.2',
    cluster: FIVE,
    play(cluster) {
      for (const candidate of [1, 2, 3]) cluster.timeout(candidate);
      cluster.settle();
      const leaders = cluster.servers.filter((server) => cluster.leads(server));
      cluster.expect(leaders.length <= 1, 'at most one of three candidates to lead');
    },
  },
  {
    name: 'a restarted server remembers its vote',
    source: 'Raft figure 2',
    needs: ['kinds of message', 'datagrams'],
    play(cluster) {
      const letAsk = withLateCandidate(cluster);
      cluster.crash(3);
      cluster.restart(3);
      letAsk();
      cluster.expect(!cluster.leads(2), 'no second leader by a second vote of n3');
    },
  },
  {
    name: 'a vote is remembered, also if the term was known before',
    source: 'Raft figure 2',
    needs: ['datagrams'],
    cluster: FIVE,
    play(cluster) {
      cluster.elect(4);
      cluster.commit(4, 'a');
      cluster.isolate(1);
      cluster.commit(4, 'b');
      cluster.crash(1, 2, 3, 4, 5);
      cluster.restart(1, 2, 3, 5);
      cluster.reunite();
      // n3 refuses n1, whose log is too old, and then votes for n2 in the same term.
      const letAsk = cluster.hold(({ from, to }) => from === 2 && to === 3);
      for (const server of [1, 2]) cluster.timeout(server);
      cluster.settle();
      letAsk();
      const { term, votedFor } = cluster.view(3);
      cluster.crash(3);
      cluster.isolate(3);
      cluster.restart(3);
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
    play(cluster) {
      const letAsk = withLateCandidate(cluster);
      cluster.beat(1, 2);
      letAsk();
      cluster.expect(!cluster.leads(2), 'no second leader by a second vote of n3');
    },
  },
  {
    name: 'a vote leaves when it is durable',
    source: 'Raft figure 2',
    play(cluster) {
      cluster.stall(2, 3);
      cluster.stand(1, 2);
      cluster.expect(!cluster.leads(1), 'n1 to wait for votes that are not on disk');
      cluster.crash(2, 3);
      cluster.stall();
      cluster.restart(2, 3);
      cluster.elect(2);
    },
  },
  {
    name: 'a vote that arrives twice counts once',
    source: 'Raft §5.2',
    needs: ['datagrams'],
    cluster: FIVE,
    play(cluster) {
      cluster.divide([1, 2]);
      cluster.stand(1, 2);
      cluster.repeatAll();
      cluster.repeatAll();
      cluster.expect(!cluster.leads(1), 'no leader with the votes of two of five servers');
    },
  },
  {
    name: 'a vote of an earlier term counts for nothing',
    source: 'Raft §5.2',
    needs: ['kinds of message', 'datagrams'],
    cluster: FIVE,
    play(cluster) {
      const letVote = cluster.hold(({ meaning }) => meaning === 'vote reply');
      cluster.stand(1, 2);
      const letAsk = cluster.hold(({ meaning }) => meaning === 'vote request');
      const { term } = cluster.view(1);
      for (let i = 0; i < 5 && cluster.view(1).term === term; i++) cluster.stand(1);
      letVote();
      cluster.expect(!cluster.leads(1), 'n1 not to lead by votes of an earlier term');
      letAsk();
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
      cluster.restart(1);
      cluster.reunite();
      cluster.stand(1, 5);
      cluster.expect(!cluster.leads(1), 'n1 not to lead, as it lacks what is committed');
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
      cluster.reunite();
      cluster.stand(3, 5);
      cluster.expect(!cluster.leads(3), 'n3 not to lead, as it lacks what is committed');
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
      cluster.crash(1, 3);
      cluster.restart(1);
      cluster.crash(2);
      cluster.restart(2);
      cluster.reunite();
      cluster.elect(2);
      cluster.commit(2, 'g');
    },
  },
];
