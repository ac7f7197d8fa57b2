/** Like adapter.ts, but a restart loses the log. */
import type { ClassGuest, ClassRuntime } from 'raft-sim/host';
import { Raft, type Entry } from './raft.ts';

export default async function boot(runtime: ClassRuntime<Entry>): Promise<ClassGuest> {
  const { id, others, storage, call, apply, snapshot, restore } = runtime;
  const raft = new Raft({
    id,
    others,
    rpc: call,
    machine: { apply, snapshot, restore },
    storage: {
      load: async () => ({ ...storage, log: [] }),
      saveVote: storage.saveState,
      saveEntries: storage.append,
      saveSnapshot: storage.saveSnapshot,
    },
  });
  await raft.start();
  return {
    receive: (from, request) => raft.handle(from, request),
    propose: (command) => raft.propose(command),
    read: () => raft.read(),
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex } = raft;
      return { role, term, votedFor, leader, commitIndex, matchIndex };
    },
  };
}
