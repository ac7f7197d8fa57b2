/** Invariants that read the state of a server's service. */
import { expect, test } from '@jest/globals';
import { hostEdited, STORE_CLASS } from '../host/class/testing.ts';
import { raft } from '../raft/index.ts';
import { bank } from '../test/peers/bank.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { ciTest } from '../test/tiered-test.ts';
import { Cluster } from './cluster/index.ts';
import { withInvariant } from './with-invariant.ts';

/** Sends one operation to a cluster, and returns the last state that a rule has seen on each server. */
function seenAfter(peer, operation) {
  const seen = [];
  const holds = (_, { server, service }) => (seen[server - 1] = service) !== undefined;
  const cluster = new Cluster(withInvariant(peer, { name: 'Looks', holds }));
  cluster.elect(1);
  cluster.call(1, operation);
  cluster.timeout(1, 'heartbeat');
  cluster.settle();
  return seen;
}

const TRANSFER = { from: 'ann', to: 'bob', amount: 7 };
const BALANCES = { ann: 4993, bob: 5007, cy: 5000, dee: 5000 };

test.each([
  ['a replica', {}],
  ['a model behind sessions', { replica: undefined }],
  ['a lazy service', { lazy: true }],
])('a rule sees the state of %s on every server', (_, changes) => {
  const peer = { ...raft, service: { ...bank(false).service, ...changes } };
  expect(seenAfter(peer, TRANSFER)).toEqual([BALANCES, BALANCES, BALANCES]);
});

test('a violation shows the state that the rule has read', () => {
  const holds = (_, { service }) => service.ann === 5000;
  expect(() => seenAfter(withInvariant(bank(false), { name: 'Rich', holds }), TRANSFER)).toThrow(
    /the service of n1 = \{ann: 4993/,
  );
});

ciTest(
  'a rule sees what the store of a class has reported, and is skipped before that',
  async () => {
    const peer = await hostEdited(temporaryFolder(), STORE_CLASS, []);
    const seen = seenAfter(peer, { f: 'write', key: 'k', value: 'v' });
    expect(seen.map(Object.values)).toEqual([['v'], ['v'], ['v']]);
  },
);
