/** Connects the generated class to the simulator. */
import { Raft } from './raft.js';

/** `openStorage` replaces the runtime's storage. */
export const bootWith = (choices, openStorage) => (runtime) => {
  const { id, bootstrap, call, send, refused } = runtime;
  const storage = openStorage?.() ?? runtime.storage;
  let values = new Map();
  const store = {
    apply: (index, { key, value }) => runtime.applied(index, values.set(key, value)),
    snapshot: () => [...values],
    restore: (data) => void (values = new Map(data)),
  };
  const ask = (to, request) =>
    void call(to, request).then(
      (reply) => raft.onReply(to, reply),
      () => {},
    );
  const machine = choices.api === 'propose' ? runtime : store;
  const post = choices.transport === 'send' ? send : ask;
  const raft = new Raft(choices, { id, bootstrap, storage, machine, post });

  async function execute({ f, key, value }) {
    if (f === 'write') return (await raft.propose({ key, value })) ? undefined : refused;
    return (await raft.read()) ? values.get(key) : refused;
  }

  return {
    ...(choices.api === 'propose'
      ? { propose: (command) => raft.propose(command), read: () => raft.read() }
      : { execute }),
    ...(choices.membership !== 'fixed' && { reconfigure: (voters) => raft.reconfigure(voters) }),
    async receive(from, message) {
      if (message.type.endsWith('Reply')) return raft.onReply(from, message);
      const reply = await raft.onRequest(from, message);
      return choices.transport === 'send' ? send(from, reply) : reply;
    },
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex, voters, log, snapshot } = raft;
      const least = { role, term, commitIndex, log, snapshot };
      if (choices.show === 'least') return least;
      return { ...least, votedFor, leader, matchIndex, configuration: { voters } };
    },
  };
};
