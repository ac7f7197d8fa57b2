/** Connects the lock in lock-server.ts. */
import type { ClassRuntime, StoreGuest } from 'raft-sim/host';
import type { Entry } from '../../examples/class/raft.ts';
import { LockServer } from './lock-server.ts';

export default async function boot(runtime: ClassRuntime<Entry>): Promise<StoreGuest> {
  const { id, others, storage, call, applied, refused } = runtime;
  const store = new LockServer({
    id,
    others,
    rpc: call,
    storage: {
      load: async () => ({ ...storage, log: storage.entries() }),
      saveVote: storage.saveState,
      saveEntries: storage.append,
      saveSnapshot: storage.saveSnapshot,
    },
  });
  store.onApplied = applied;
  const { raft } = store;
  await raft.start();
  return {
    receive: (from, request) => raft.handle(from, request),
    execute: async (operation: { f: string }) => (await store.execute(operation)) ?? refused,
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex } = raft;
      return { role, term, votedFor, leader, commitIndex, matchIndex };
    },
  };
}
