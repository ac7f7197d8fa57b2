/** The adapter between TimedRaft and typed storage. */
import type { ClassGuest, ClassRuntime } from '../../host/index.ts';
import { TimedRaft, type Entry } from './timed-raft.ts';

export default function boot(runtime: ClassRuntime<Entry>): ClassGuest {
  const { id, others, storage, send, apply } = runtime;
  const raft = new TimedRaft({
    id,
    others,
    from: { term: storage.term, vote: storage.votedFor ?? 0, log: storage.entries() },
    store: { save: ({ term, vote, log }) => storage.saveAll(term, vote, log) },
    transmit: send,
    commit: apply,
  });
  return {
    receive: (from, message) => raft.receive(from, message),
    propose: (command) => raft.propose(command),
    show: () => ({ role: raft.role, term: raft.term, leader: raft.leader, votedFor: raft.vote }),
  };
}
