/** Unit tests: a cluster in which nothing happens by itself. Run them with `npm test`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from 'raft-sim/testing';
import { raft } from './raft.ts';

void test('the first to stand for election leads', () => {
  const cluster = new Cluster(raft); // three servers, all started
  cluster.timeout(1); // the election timer of n1 runs out
  cluster.settle(); // writes end, messages arrive
  assert.equal(cluster.view(1).role, 'leader');
  assert.equal(cluster.view(2).leader, 1);
});
