/** The result of `mixedVersions` is a peer like any other. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { mixedVersions, raft, run } from '../../index.ts';

const mixed = (...versions) => mixedVersions(versions, (id) => id % versions.length);
const { name, init, step, view } = raft;

test.each([
  ['declares its kinds', raft],
  ['declares nothing', { name, init, step, view }],
])('a copy of it runs a seed if its version %s', (_, peer) => {
  const options = { seed: 'adaptive-5:1', servers: 3 };
  expect(run({ ...mixed(peer, peer) }, options).hash).toBe(run(peer, options).hash);
});

test('a Cluster knows the meanings of its messages', () => {
  const cluster = new Cluster(mixed(raft, raft));
  cluster.hold(({ meaning }) => meaning === 'vote request');
  cluster.electionTimeout(1);
  cluster.settle();
  expect(cluster.view(1).role).toBe('candidate');
});

test('it has the cluster sizes that all versions allow', () => {
  const sized = (...clusterSizes) => ({ ...raft, clusterSizes });
  expect(mixed(sized(3, 5), raft, sized(5, 7)).clusterSizes).toEqual([5]);
});
