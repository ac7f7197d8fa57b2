// One Skiff server in a cluster with `others`. Its log ends with entries of the terms in `log`, and
// its calls go to `send`.
import { EventEmitter } from 'node:events';
import { once } from 'node:events';
import Node from 'skiff-algorithm';

export async function server({ others, log = [], term = 1, votedFor = null, send = () => {} }) {
  const meta = { lastIncludedIndex: 0, lastIncludedTerm: 0 };
  const entries = log.map((each, i) => ({
    term: each,
    index: i + 1,
    command: `${i + 1} of ${each}`,
  }));
  const peers = others.map((id) => ({ id }));
  const stored = { currentTerm: term, votedFor, log: { meta, entries }, peers };
  const applied = [];
  const connect = (_own, _meta, id) =>
    Object.assign(new EventEmitter(), {
      receive() {},
      send: (type, args, done) => send(id, type, args, done),
    });
  const node = new Node({
    id: 's',
    transport: { connect },
    persistence: {
      loadMeta: (_id, done) => setImmediate(done, null, stored),
      lastAppliedCommitIndex: (_id, done) => setImmediate(done, null, 0),
      saveMeta: (_id, _state, done) => setImmediate(done),
      applyCommand: (_id, _index, command, done) =>
        setImmediate(done, applied.push(command) && null),
    },
  });
  await once(node, 'loaded');
  /** Another server calls. */
  const call = (type, args) =>
    new Promise((done) => node.handlePeerCall(null, type, args, (_error, reply) => done(reply)));
  return { node, call, applied };
}
