/** The adapter between TimedRaft and the simulator. */
import type { Guest, Json, Runtime } from '../../host/realm/runtime.ts';
import { TimedRaft, type Stored } from './timed-raft.ts';

export default function boot({ id, peers, disk, send, store, apply }: Runtime): Guest {
  const raft = new TimedRaft({
    id,
    others: peers.filter((peer) => peer !== id),
    from: disk['raft'] as unknown as Stored | undefined,
    store: { save: (record) => store('raft', record as unknown as Json) },
    transmit: (to, message) => send(to, message as Json),
    commit: (index, value) => apply(index, value as Json),
  });
  return {
    receive: (from, message) => raft.receive(from, message as never),
    propose: (command) => raft.propose(command),
    show: () => ({ role: raft.role, term: raft.term, leader: raft.leader, votedFor: raft.vote }),
  };
}
