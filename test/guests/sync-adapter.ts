/** The adapter between SyncRaft and typed storage. */
import type { ClassGuest, ClassRuntime } from '../../host/index.ts';
import { SyncRaft, type Entry } from './sync-raft.ts';

export const nameOf = (id: number): string => `node-${id}`;

export function connect(runtime: ClassRuntime<Entry>): { raft: SyncRaft; guest: ClassGuest } {
  const { id, bootstrap, syncStorage: disk, send, apply } = runtime;
  const votedFor = disk.votedFor === null ? null : nameOf(disk.votedFor);
  const raft = new SyncRaft({
    id: nameOf(id),
    voters: bootstrap.voters.map(nameOf),
    file: { currentTerm: disk.term, votedFor, log: disk.entries() },
    write: (file) => disk.saveAll(file.currentTerm, file.votedFor, file.log),
    send,
    execute: apply,
  });
  const guest: ClassGuest = {
    receive: (from, message) => raft.receive(nameOf(from), message),
    propose: (command) => raft.submit(command),
    show() {
      const { state: role, currentTerm: term, commitIndex } = raft;
      return { role, term, commitIndex };
    },
  };
  return { raft, guest };
}

export default function boot(runtime: ClassRuntime<Entry>): ClassGuest {
  return connect(runtime).guest;
}
