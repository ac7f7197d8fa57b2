/** The port of etcd's RawNode, without its framework. The caller stores, sends and applies. */
import { RaftConfig, StateType } from '@coaty/consensus.raft/ported/raft.js';
import {
  ConfState,
  Entry,
  HardState,
  Message,
  MessageType,
  Snapshot,
} from '@coaty/consensus.raft/ported/raftpb/raft.pb.js';
import { RawNode } from '@coaty/consensus.raft/ported/rawnode.js';
import { MemoryStorage } from '@coaty/consensus.raft/ported/storage.js';

const ROLES = { [StateType.StateLeader]: 'leader', [StateType.StateCandidate]: 'candidate' };

/** @type {import('raft-sim/host').Boot} */
export default function boot({ id, peers, disk: { saved }, send, store, apply }) {
  const storage = MemoryStorage.NewMemoryStorage();
  // As its documentation recommends, the log starts after a snapshot that lists the servers.
  const confState = new ConfState({ voters: peers.map(String) });
  storage.ApplySnapshot(new Snapshot({ metadata: { index: 1, term: 1, confState } }));
  storage.Append((saved?.entries ?? []).map((entry) => new Entry(entry)));
  storage.SetHardState(new HardState(saved?.hardState ?? { term: 1, commit: 1 }));
  const limits = { maxSizePerMsg: 1e6, maxInflightMsgs: 256 };
  // The value that its documentation suggests. Few possible timeouts cause many split votes.
  const timing = { electionTick: 10, heartbeatTick: 1 };
  const node = RawNode.NewRawNode(
    new RaftConfig({ id: String(id), storage, ...limits, ...timing }),
  );

  let isBusy = false;
  async function work() {
    if (isBusy) return;
    isBusy = true;
    while (node.hasReady()) {
      const ready = node.ready();
      storage.Append(ready.entries);
      if (!ready.hardState.isEmptyHardState()) storage.SetHardState(ready.hardState);
      const { hardState, ents } = storage;
      const durable = store('saved', { hardState, entries: ents.slice(1) });
      // The messages are sent once these writes are durable.
      for (const message of ready.messages) {
        send(Number(message.to), Object.assign({}, message, { type: MessageType[message.type] }));
      }
      await durable;
      for (const { index, data } of ready.committedEntries) apply(index - 1, data);
      node.advance(ready);
    }
    isBusy = false;
  }
  function then(error) {
    void work();
    return error === null;
  }
  setInterval(() => then(node.tick()), 30);
  return {
    receive: (_from, message) =>
      then(node.step(new Message({ ...message, type: MessageType[message.type] }))),
    propose: (command) => node.raft.state === StateType.StateLeader && then(node.propose(command)),
    show: () => ({
      role: ROLES[node.raft.state] ?? 'follower',
      term: node.raft.term,
      leader: Number(node.raft.lead),
      votedFor: Number(node.raft.vote),
    }),
  };
}
