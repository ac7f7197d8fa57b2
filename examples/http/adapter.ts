/** Connects a class whose transport is HTTP. Its own client and server run, on the stub in http.ts. */
import type { ClassGuest, ClassRuntime } from 'raft-sim/host';
import { Raft, type Entry } from '../class/raft.ts';
import { attach } from './http.ts';
import { post, postWithFetch, serve } from './transport.ts';

export default async function boot(runtime: ClassRuntime<Entry>): Promise<ClassGuest> {
  const { id, others, storage, apply, snapshot, restore } = runtime;
  const receive = attach(runtime);
  // The example shows both clients. A real Raft has one.
  const send = id % 2 === 0 ? post : postWithFetch;
  const raft = new Raft({
    id,
    others,
    rpc: (to, request) => send(id, to, request),
    machine: { apply, snapshot, restore },
    storage: {
      load: async () => ({ ...storage, log: storage.entries() }),
      saveVote: storage.saveState,
      saveEntries: storage.append,
      saveSnapshot: storage.saveSnapshot,
    },
  });
  await raft.start();
  serve(raft);
  return {
    receive,
    propose: (command) => raft.propose(command),
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex } = raft;
      return { role, term, votedFor, leader, commitIndex, matchIndex };
    },
  };
}
