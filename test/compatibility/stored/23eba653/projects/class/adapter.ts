/** Connects the class in raft.ts to the simulator's disk, network and state machine. */
import type { ClassGuest, ClassRuntime } from 'raft-sim/host';
import { Raft, type Entry } from './raft.ts';

export default async function boot(runtime: ClassRuntime<Entry>): Promise<ClassGuest> {
  const { id, others, storage, call, apply, snapshot, restore, refused } = runtime;
  const raft = new Raft({
    id,
    others,
    rpc: call,
    machine: { apply, snapshot, restore },
    storage: {
      load: async () => ({ ...storage, log: storage.entries() }),
      saveVote: storage.saveState,
      saveEntries: storage.append,
      saveSnapshot: storage.saveSnapshot,
    },
  });
  await raft.start();
  return {
    receive: (from, request) => raft.handle(from, request),
    // The class returns false only if it has appended nothing, so that command is never committed.
    propose: async (command) => (await raft.propose(command)) || refused,
    read: () => raft.read(),
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot } = raft;
      return { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot };
    },
  };
}
