/** A store with appends, compare-and-swap and client sessions, on the example class. */
import type { ClassRuntime, StoreGuest, StoreOperation } from '../../host/index.ts';
import { Raft, type Entry } from '../../examples/class/raft.ts';

interface Command {
  readonly operation: StoreOperation;
  readonly client: number;
  readonly sequence: number;
}

interface State {
  readonly values: Record<string, string>;
  /** By client, its last sequence number and the answer to that operation. */
  readonly sessions: Record<number, readonly [number, boolean]>;
}

function perform({ values }: State, operation: StoreOperation): boolean {
  const { key } = operation;
  if (operation.f === 'write') values[key] = operation.value;
  if (operation.f === 'append') values[key] = (values[key] ?? '') + operation.value;
  if (operation.f !== 'cas') return true;
  if (values[key] !== operation.from) return false;
  values[key] = operation.to;
  return true;
}

export default async function boot(runtime: ClassRuntime<Entry>): Promise<StoreGuest> {
  const { id, others, storage, call, refused } = runtime;
  let state: State = { values: {}, sessions: {} };
  const raft = new Raft({
    id,
    others,
    rpc: call,
    machine: {
      apply(_, command) {
        const { operation, client, sequence } = command as Command;
        if (sequence <= (state.sessions[client]?.[0] ?? 0)) return;
        state.sessions[client] = [sequence, perform(state, operation)];
      },
      snapshot: () => structuredClone(state),
      restore: (data) => void (state = structuredClone(data as State)),
    },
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
    async execute(operation: StoreOperation, _, session) {
      if (operation.f === 'read')
        return (await raft.read()) ? state.values[operation.key] : refused;
      if (!(await raft.propose({ operation, ...session }))) return refused;
      const [sequence, answer] = state.sessions[session.client]!;
      if (sequence !== session.sequence) throw new Error('the answer is no longer known');
      return answer;
    },
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex } = raft;
      return { role, term, votedFor, leader, commitIndex, matchIndex };
    },
  };
}
