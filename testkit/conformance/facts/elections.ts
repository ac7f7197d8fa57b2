/** Facts: who gets to lead, and until when (Raft §5.1, §5.2). */
import type { Fact } from './fact.ts';

const FIVE = { servers: 5 } as const;

export const ELECTION_FACTS: readonly Fact[] = [
  {
    name: 'a server that hears from no leader stands for election, and leads',
    source: 'Raft §5.2',
    play(cluster) {
      cluster.stand(2, 3);
      cluster.expect(cluster.leads(2), 'n2 to lead, the only candidate');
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
      cluster.divide([1, 2]);
      cluster.stand(1, 4);
      cluster.expect(!cluster.leads(1), 'no leader among two of five servers');
    },
  },
  {
    name: 'half of an even cluster elects nobody',
    source: 'Raft §5.2',
    cluster: { servers: 4 },
    play(cluster) {
      cluster.divide([1, 2], [3, 4]);
      cluster.stand(1, 4);
      cluster.expect(!cluster.leads(1), 'no leader among two of four servers');
    },
  },
  {
    name: 'a split vote is followed by another election',
    source: 'Raft §5.2',
    cluster: { servers: 4 },
    play(cluster) {
      cluster.divide([1, 2], [3, 4]);
      cluster.timeout(1);
      cluster.timeout(3);
      cluster.settle();
      cluster.reunite();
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
      cluster.reunite();
      cluster.beat(1);
      cluster.commit(2, 'new');
      cluster.expect(!cluster.leads(1), 'n1 to follow the leader of a newer term');
    },
  },
  {
    name: 'a candidate follows the leader of its term',
    source: 'Raft §5.2',
    play(cluster) {
      cluster.timeout(1);
      cluster.timeout(2);
      cluster.settle();
      const leader = cluster.leads(2) ? 2 : 1;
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
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      const letGo = cluster.hold(({ from }) => from === 1);
      for (const command of ['old 1', 'old 2']) {
        cluster.propose(1, command);
        cluster.settle();
      }
      cluster.isolate(1);
      cluster.elect(2);
      for (const command of ['new 1', 'new 2', 'new 3']) cluster.commit(2, command);
      cluster.reunite();
      letGo();
      cluster.commit(2, 'new 4');
    },
  },
  {
    name: 'a deposed leader takes no command into its log',
    source: 'Raft §5.3',
    play(cluster) {
      cluster.elect(1);
      cluster.commit(1, 'a');
      cluster.isolate(1);
      cluster.elect(2);
      cluster.reunite();
      // One message is all that it has heard of its successor.
      const letGo = cluster.hold(({ from }) => from === 1);
      cluster.beat(2);
      const before = cluster.view(1).log.lastIndex;
      cluster.propose(1, 'late');
      cluster.expect(
        cluster.leads(1) || cluster.view(1).log.lastIndex === before,
        'n1 to refuse or forward a command, as it follows n2',
      );
      letGo();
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
      cluster.reunite();
      cluster.commit(1, 'b');
    },
  },
];
