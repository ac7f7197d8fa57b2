/** The adapter between SyncRaft and `store`. It numbers the applied commands itself. */
import type { Guest, Json, Runtime, Shown } from '../../host/index.ts';
import { SyncRaft, type File } from './sync-raft.ts';

const EMPTY: File = { currentTerm: 0, votedFor: null, log: [] };

export default function boot({ id, peers, disk, send, store, apply }: Runtime): Guest {
  let applied = 0;
  const raft = new SyncRaft({
    id: String(id),
    voters: peers.map(String),
    file: (disk['raft'] as unknown as File | undefined) ?? EMPTY,
    write: (file) => void store('raft', file as unknown as Json),
    send: (to, message) => send(Number(to), { type: message.kind, ...message } as Json),
    execute: (_, value) => apply(++applied, value as Json),
  });
  return {
    receive: (from, message) => raft.receive(String(from), message as never),
    propose: (command) => raft.state === 'LEADER' && raft.submit(command),
    show: () => ({ role: raft.state.toLowerCase() as Shown['role'], term: raft.currentTerm }),
  };
}
