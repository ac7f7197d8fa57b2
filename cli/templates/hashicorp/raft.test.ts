/** Unit tests on a scripted cluster. Run them with `npm test`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from 'raft-sim/testing';
import { raft } from './raft.ts';

void test('the first candidate becomes the leader', () => {
  const cluster = new Cluster(raft); // three servers, all started
  cluster.settle(); // they store their initial configuration
  cluster.timeout(1); // n1 ticks until it campaigns
  cluster.settle(); // writes complete and messages arrive
  assert.equal(cluster.view(1).role, 'leader');
});
