/** A single Skiff server, driven by a script. Its database survives a restart. */
import { Duplex } from 'node:stream';
import memdown from 'memdown';
import Skiff from 'skiff';

const idOf = (name) => `/ip4/127.0.0.1/tcp/${name}`;

export async function server(peers = [2, 3]) {
  const events = [];
  const replies = new Map();
  const write = (message, _encoding, done) => {
    events.push(message.type);
    replies.get(message.id)?.(message.params);
    done();
  };
  const stream = () => new Duplex({ objectMode: true, read() {}, write });
  const [active, passive] = [stream(), stream()];
  const skiff = Skiff(idOf(1), {
    peers: peers.map(idOf),
    network: {
      active: { node: () => active },
      passive: { node: () => passive, listening: () => true },
    },
    db(location) {
      const level = memdown(location);
      const batch = level._batch.bind(level);
      level._batch = (...args) => {
        events.push('write');
        batch(...args);
      };
      return level;
    },
    location: 'alone',
  });
  await new Promise((done) => skiff.start(done));
  /** Another server calls. */
  const call = (action, params) =>
    new Promise((done) => {
      const id = String(replies.size);
      replies.set(id, done);
      passive.push({ type: 'request', from: idOf(2), id, action, params });
    });
  return { skiff, call, events };
}
