import { Raft } from './zero-raft.js';
const name = (id) => id && `node-${id}`;
export default function boot({ id, others, send, apply, syncStorage: disk }) {
  const io = { send, save: disk.saveAll, apply: (index, command) => apply(index + 1, command) };
  const raft = new Raft(name(id), others.map(name), io, {
    term: disk.term,
    votedFor: name(disk.votedFor),
    log: disk.entries(),
  });
  const matches = () =>
    new Map(Object.entries(raft.matchIndex).map(([to, index]) => [to, index + 1]));
  return {
    receive: (from, message) => raft.receive(name(from), message),
    propose: (command) => raft.propose(command),
    show: () => ({
      role: raft.role,
      term: raft.currentTerm,
      votedFor: raft.votedFor,
      commitIndex: raft.commitIndex + 1,
      log: raft.log,
      matchIndex: matches(),
    }),
  };
}
