/**
 * Facts about efficiency in a healthy cluster. The paper does not require them: a Raft that sends
 * or writes more is just as safe, but costs more to run.
 */
import type { MessageMeaning } from '../../../contract/index.ts';
import type { MessageFilter } from '../../cluster/links.ts';
import { FactCluster } from './fact-cluster.ts';
import type { Fact } from './fact.ts';

const COMMANDS = ['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k'] as const;

/** The messages of log replication. A Raft may have others, for example for leases. */
const REPLICATION: readonly (MessageMeaning | null)[] = ['append', 'heartbeat'];

/** Makes n1 the leader, with every follower up to date. */
function settled(cluster: FactCluster): void {
  cluster.elect(1);
  cluster.commit(1, 'a');
  cluster.heartbeat(1);
}

/** Runs `action` and counts the messages with these purposes that are sent to n3 meanwhile. */
function sentTo3(
  cluster: FactCluster,
  purposes: readonly (MessageMeaning | null)[],
  action: () => void,
): number {
  const sent = cluster.count(({ to, meaning }) => to === 3 && purposes.includes(meaning), action);
  cluster.require(sent > 0, `a message to n3 whose kind means ${purposes.join(' or ')}`);
  return sent;
}

const isAppendTo3: MessageFilter = ({ to, meaning }) => to === 3 && meaning === 'append';

const MISSED = 30;

/** Counts the appends that n3 needs after it has missed {@link MISSED} entries. */
function appendsToCatchUp(cluster: FactCluster): number {
  settled(cluster);
  cluster.isolate(3);
  for (let i = 0; i < MISSED; i++) cluster.commit(1, `missed ${i}`);
  cluster.heal();
  return sentTo3(cluster, ['append'], () => cluster.commit(1, 'z'));
}

/** Counts the appends that are sent to n3 while none of them arrives. */
function appendsAhead(cluster: FactCluster): number {
  settled(cluster);
  const held = cluster.hold(isAppendTo3);
  const sent = sentTo3(cluster, ['append'], () => {
    for (const command of COMMANDS) {
      cluster.propose(1, command);
      cluster.settle();
    }
  });
  cluster.release(held);
  cluster.commit(1, 'z');
  return sent;
}

export const ECONOMY_FACTS: readonly Fact[] = [
  {
    name: 'nothing is written while nothing happens',
    source: 'Raft figure 2',
    play(cluster) {
      settled(cluster);
      cluster.stall(...cluster.servers);
      cluster.heartbeat(1, 5);
      const writing = cluster.servers.filter((server) => cluster.isWriting(server));
      cluster.expect(writing.length === 0, 'no writes without commands and elections');
    },
  },
  {
    name: 'a heartbeat is one message to each follower',
    source: 'Raft §5.2',
    needs: ['kinds of message'],
    mayMiss: true,
    play(cluster) {
      settled(cluster);
      const sent = sentTo3(cluster, REPLICATION, () => cluster.heartbeat(1, 10));
      cluster.expect(sent <= 10, `n3 to get 10 messages in 10 heartbeats, not ${sent}`);
    },
  },
  {
    name: 'a follower that answers gets each entry once',
    source: 'Raft §5.3',
    needs: ['kinds of message'],
    mayMiss: true,
    play(cluster) {
      settled(cluster);
      let afterReplies = 0;
      const sent = sentTo3(cluster, ['append'], () => {
        for (const command of COMMANDS) {
          const replies = cluster.hold(({ to }) => to === 1);
          cluster.propose(1, command);
          cluster.settle();
          afterReplies += cluster.count(isAppendTo3, () => cluster.release(replies));
        }
      });
      const most = COMMANDS.length;
      cluster.expect(
        sent - afterReplies <= most,
        `n3 to get ${most} entries in as many messages, not ${sent}`,
      );
      // An append that only announces a commit cannot be told from one with entries.
      cluster.require(sent <= most, 'a leader that sends no further append when it commits');
    },
  },
  {
    name: 'entries that a follower has missed travel together',
    source: 'Raft §5.3',
    needs: ['kinds of message'],
    cluster: { raft: { maxEntriesPerMessage: 16 } },
    mayMiss: true,
    play(cluster) {
      const sent = appendsToCatchUp(cluster);
      // Some messages search for the index where the logs agree, which the paper does one entry at
      // a time.
      if (sent <= MISSED / 2) return;
      const other = new FactCluster(
        cluster.tested,
        { raft: { maxEntriesPerMessage: 1 } },
        cluster.isPatient,
      );
      cluster.require(appendsToCatchUp(other) !== sent, 'a peer that obeys `maxEntriesPerMessage`');
      cluster.expect(false, `n3 to get ${MISSED} entries in ${MISSED / 2} messages, not ${sent}`);
    },
  },
  {
    name: 'no more messages are sent ahead than the configuration allows',
    source: 'etcd/raft, MaxInflightMsgs',
    needs: ['kinds of message', 'settings'],
    cluster: { raft: { maxEntriesPerMessage: 1, maxInflight: 2 } },
    mayMiss: true,
    play(cluster) {
      const sent = appendsAhead(cluster);
      if (sent <= 2) return;
      const other = new FactCluster(
        cluster.tested,
        {
          raft: { maxEntriesPerMessage: 1, maxInflight: 8 },
        },
        cluster.isPatient,
      );
      cluster.require(appendsAhead(other) !== sent, 'a peer that obeys `maxInflight`');
      cluster.expect(false, `n3 to be sent 2 messages before it answers, not ${sent}`);
    },
  },
];
