/** Run this with `node --test lock.test.ts`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { expectSafe, runs, serviceLaws } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
import peer from './peer.ts';

void test('the model accepts every answer, and no token is granted twice', async () => {
  const property = fc.property(runs(peer), (run) => {
    expectSafe(run);
    const grants = run.history.filter(({ input, output }) => input.f === 'acquire' && output);
    assert.equal(new Set(grants.map(({ output }) => output)).size, grants.length);
  });
  await fc.assert(property, {
    numRuns: 300,
    plugins: [fc.defaultReporter({ includeErrorInReport: true })],
  });
});

void test('a snapshot keeps all that answers depend on', async () => {
  await fc.assert(serviceLaws(peer.service));
});

void test('a new leader rejects the token of an expired lease', () => {
  const cluster = new Cluster(peer);
  cluster.elect(1);
  assert.equal(cluster.call(1, { f: 'acquire', nowMs: 0 }), 1);
  cluster.crash(1);
  cluster.elect(2);
  assert.equal(cluster.call(2, { f: 'acquire', nowMs: 100 }), false);
  assert.equal(cluster.call(2, { f: 'acquire', nowMs: 200 }), 2);
  assert.equal(cluster.call(2, { f: 'release', token: 1 }), false);
});
