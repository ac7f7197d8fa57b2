/** Liferaft stores its log in any LevelDB. It has no persistence for its term and its vote. */
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import { committedOn, levelOn } from './level.js';

/** @type {import('raft-sim/host').Boot} */
export default function boot(runtime) {
  const { id, peers, send, apply } = runtime;
  const raft = new LifeRaft({ address: String(id), Log, adapter: () => levelOn(runtime) });
  const calls = new Map();
  for (const peer of peers) {
    raft.join(String(peer), (packet, done) => {
      const call = Math.floor(Math.random() * 1e6);
      calls.set(call, done);
      send(peer, { ...packet, call });
    });
  }
  let applied = 0;
  for (const command of committedOn(runtime)) apply(++applied, command);
  raft.on('commit', (command) => apply(++applied, command));
  return {
    raft,
    receive(from, { call, answer, ...packet }) {
      if (answer === undefined) {
        raft.emit('data', packet, (reply) => reply && send(from, { ...reply, answer: call }));
      } else {
        calls.get(answer)?.(null, packet);
        calls.delete(answer);
      }
    },
    propose: (command) => raft.state === LifeRaft.LEADER && void raft.command(command),
    show: () => ({
      role: LifeRaft.states[raft.state].toLowerCase(),
      term: raft.term,
      leader: Number(raft.leader),
      votedFor: Number(raft.votes.for),
    }),
  };
}
