/** Skiff has its own log and service in any LevelDB, and takes a network of two streams. */
import { Duplex } from 'stream';
import Skiff from 'skiff';
import { levelOn } from './level.js';

const addressOf = (id) => `/ip4/127.0.0.1/tcp/${id}`;
const idOf = (address) =>
  Number(
    String(address ?? 0)
      .split('/')
      .at(-1),
  );

/** @type {import('raft-sim/host').Boot} */
export default function boot(runtime) {
  const { id, peers, send, apply } = runtime;
  const stream = () =>
    new Duplex({
      objectMode: true,
      read() {},
      write({ to, ...message }, _encoding, done) {
        send(idOf(to), message);
        done();
      },
    });
  const [active, passive] = [stream(), stream()];
  const skiff = Skiff(addressOf(id), {
    peers: peers.map(addressOf),
    network: {
      active: { node: () => active },
      passive: { node: () => passive, listening: () => true },
    },
    // The service is part of the database. What it receives ends with the last committed entry.
    db: levelOn(runtime, (operations) => {
      const given = operations.filter(({ key }) => String(key).includes('state'));
      const first = skiff._node._log._commitIndex - given.length + 1;
      return () => given.forEach(({ value }, i) => apply(first + i, JSON.parse(value)));
    }),
    location: '',
    minLogRetention: 1e6,
  });
  skiff.start(() => {});
  return {
    // Snapshots are dropped, because this adapter cannot apply them.
    receive: (_from, message) => message.action !== 'InstallSnapshot' && passive.push(message),
    propose: (value) =>
      skiff.is('leader') && void skiff.command({ type: 'put', key: 'x', value }, () => {}),
    show: () => ({
      role: skiff._node._stateName ?? 'follower',
      term: skiff.term(),
      leader: idOf(skiff._node._leaderId),
      votedFor: idOf(skiff._node._votedFor),
    }),
  };
}
