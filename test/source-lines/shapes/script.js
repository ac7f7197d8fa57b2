// Fails with the report of a second vote. n3 restarts before it if the argument is `start`.
import { existsSync } from 'node:fs';
import { hostRaft } from 'raft-sim/host';
import { expectSafe, simulate } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';

const peer = await hostRaft(
  existsSync('is-program')
    ? { entry: new URL('./program.js', import.meta.url), main: './server.js' }
    : { entry: new URL('./adapter.js', import.meta.url), files: 'kill' },
);
const cluster = new Cluster(peer, { servers: 3 });
try {
  cluster.isolate(2);
  cluster.campaign(1);
  if (process.argv[2] === 'start') {
    cluster.crash(3);
    cluster.restart(3);
  }
  cluster.partition([1], [2, 3]);
  cluster.campaign(2);
} catch (error) {
  if (error.schedule === undefined) throw error;
  expectSafe(simulate(peer, error.schedule, { failures: null }));
}
