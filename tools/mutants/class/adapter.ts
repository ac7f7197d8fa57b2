/** Connects the async class to the simulator. */
import type { ClassGuest, ClassRuntime } from '../../../host/index.ts';
import { NotLeaderError, Raft, type Entry, type Reply } from './raft.ts';

export default async function boot(runtime: ClassRuntime<Entry<unknown>>): Promise<ClassGuest> {
  const { id, others, storage, call, apply, snapshot, restore } = runtime;
  const raft = new Raft<unknown>({
    id,
    others,
    transport: { call: (to, request) => call(to, request) as Promise<Reply> },
    storage: {
      load: async () => ({
        term: storage.term,
        votedFor: storage.votedFor,
        snapshot: storage.snapshot,
        entries: storage.entries(),
      }),
      saveState: storage.saveState,
      saveEntries: (first, entries) => storage.append(entries, first),
      saveSnapshot: storage.saveSnapshot,
    },
    machine: { apply, snapshot, restore },
    electionTimeoutMs: 300,
    heartbeatMs: 60,
    maxEntriesPerCall: 4,
    snapshotThreshold: 10,
  });
  await raft.start();
  return {
    receive: (from, request) => raft.handle(from, request),
    async propose(command) {
      try {
        await raft.propose(command);
        return true;
      } catch (error) {
        // This is a definite refusal: nothing was appended. Any other error leaves the outcome open.
        if (error instanceof NotLeaderError) return runtime.refused;
        throw error;
      }
    },
    read: () => raft.read(),
    show: () => ({ ...raft.status(), log: raft['log'], snapshot: raft['snapshot'] }),
  };
}
