/** A unit test on a scripted cluster, and a property of all runs. Run them with `npm test`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
import config from './raft-sim.config.ts';
import { raft } from './peer.ts';

void test('the first candidate becomes the leader, and commits a command', () => {
  const cluster = new Cluster(raft); // three servers, all started
  cluster.timeout(1); // the election timer of n1 fires
  cluster.settle(); // writes complete and messages arrive
  assert.equal(cluster.view(1).role, 'leader');
  cluster.propose(1, 'a command');
  cluster.heartbeat(1); // a leader may send the entry only with its next heartbeat
  const { log, commitIndex } = cluster.view(1);
  assert.equal(log.entryAt(commitIndex)?.command, 'a command');
});

// A pass warns of what it does not cover, except for these. Remove each as your Raft gains it.
const untested = [
  'reads',
  'membership changes',
  'Snapshot Truth',
  'replies to clients',
  'Commit Progress',
];

// A failure prints the command that replays it. The first one is the planted bug of the peer.
void test('no run violates an invariant', async () => {
  const anyRun = runs(config, { untested });
  await fc.assert(fc.property(anyRun, expectSafe), {
    numRuns: 500,
    plugins: [fc.defaultReporter({ includeErrorInReport: true })],
  });
});
