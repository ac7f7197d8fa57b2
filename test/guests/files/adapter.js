/** Runs the Raft beside it on the storage that the option `storage` names. */
import { Raft } from './raft.js';
import * as storages from './storages.js';

export default async function boot(io) {
  const storage = new (Reflect.get(storages, io.options.storage))();
  const raft = new Raft(io, storage, await storage.load());
  return {
    receive: (from, message) => raft.receive(from, message),
    propose: (command) => raft.append({ command }),
    reconfigure: (voters, learners) => raft.reconfigure(voters, learners),
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot } = raft;
      return { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot };
    },
  };
}
