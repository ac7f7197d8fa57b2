// Fails with the report of the case that its argument names.
import { appendFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import { Cluster } from 'raft-sim/testing';
import { expectSafe, simulate } from 'raft-sim/property';
import { peerOf } from './glue.js';
import * as peers from './peers.js';

appendFileSync('loads.txt', 'script\n');
// A connection to the inspector that stays open would keep the sandbox of a Jest file alive.
let connections = 0;
for (const [method, change] of Object.entries({ connect: 1, disconnect: -1 })) {
  const original = Reflect.get(Session.prototype, method);
  Reflect.set(Session.prototype, method, function () {
    connections += change;
    original.call(this);
  });
}
process.on('exit', () => connections > 0 && console.log('The inspector is still connected.'));

const { wrapped, forgetful } = peers;
export const local = { ...peerOf('local'), view: (state) => peerOf('').view({ ...state }) };
const CASES = {
  spied: [{ ...wrapped, step: (...all) => wrapped.step(...all) }, 'peers.js'],
  // The hash of its run is that of `forgetful`, but it also loses the term.
  changed: [
    { ...forgetful, init: (c, disk) => forgetful.init(c, { ...disk, term: 0 }) },
    'peers.js',
  ],
  script: [local, 'script.js'],
  test: [local, 'checks.js'],
  package: [(await import('packaged')).wrapped, 'packaged.js'],
  unnamed: [peers.forwarding],
};

const [name] = process.argv.slice(2);
const [peer, peerModule] = CASES[name] ?? [Reflect.get(peers, name), `peers.js#${name}`];
const cluster = new Cluster(peer, { servers: 2 });
try {
  cluster.timeout(1);
  if (peer.name === 'forgetful') {
    cluster.isolate(1);
    cluster.settle();
    cluster.crash(1);
    cluster.restart(1);
  }
  cluster.timeout(2);
  cluster.settle();
} catch ({ schedule }) {
  expectSafe(simulate(peer, schedule, { peerModule, failures: null }));
}
