/** Makes an adapter from a storage that reads and replaces the whole state. */
import fs from 'node:fs';
import { Raft } from '../raft.js';

export const empty = () => ({ term: 0, votedFor: null, snapshot: null, log: [] });

/** None of the packages syncs a directory, so their users must. */
export function sync(path = '/') {
  const fd = fs.openSync(path, 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

/** `read` is called only if the file `/state` exists. */
export const adapter =
  ({ prepare, read, write }) =>
  async (io) => {
    await prepare?.();
    sync();
    const save = async ({ term, votedFor, snapshot, log }) => {
      await write({ term, votedFor, snapshot, log });
      sync();
    };
    const raft = new Raft(io, { save }, fs.existsSync('/state') ? await read() : empty());
    return {
      receive: (from, message) => raft.receive(from, message),
      propose: (command) => raft.append({ command }),
      show() {
        const { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot } = raft;
        return { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot };
      },
    };
  };
