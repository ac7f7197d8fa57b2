/** Skiff needs a request/reply transport, and a store for its state and that of the service. */
import { EventEmitter } from 'events';
import Node from 'skiff-algorithm';
import { persistenceOn } from './persistence.js';

/** @type {import('raft-sim/host').Boot} */
export default function boot(runtime) {
  const { id, send } = runtime;
  const handlers = new Map();
  const calls = new Map();
  function connect(_own, _ownMetadata, peer) {
    return Object.assign(new EventEmitter(), {
      receive: (handler) => handlers.set(Number(peer), handler),
      send(type, args, done) {
        const call = Math.floor(Math.random() * 1e6);
        calls.set(call, done);
        send(Number(peer), { type, ...args, call });
      },
    });
  }
  const node = new Node({
    id: String(id),
    transport: { connect },
    persistence: persistenceOn(runtime),
    // Logs are not compacted here.
    retainedLogEntries: Infinity,
  });
  node.on('error', () => {});
  return {
    receive(from, { type, call, ...args }) {
      if (type === 'reply') {
        calls.get(call)?.(null, args);
        calls.delete(call);
      } else {
        const answer = (_error, reply) => send(from, { type: 'reply', ...reply, call });
        handlers.get(from)?.(type, args, answer);
      }
    },
    propose: (command) => node.state.name === 'leader' && void node.command(command, () => {}),
    show: () => ({
      role: node.state.name === 'idle' ? 'follower' : node.state.name,
      term: node.currentTerm(),
      leader: Number(node.currentLeader()),
      votedFor: Number(node.commonState.persisted.votedFor),
    }),
  };
}
