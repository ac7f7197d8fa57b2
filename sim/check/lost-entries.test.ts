/** Log Matching and a leader that crashes, and then writes another entry in the same term. */
import { expect, test } from '@jest/globals';
import { votersOnly } from '../../contract/index.ts';
import { logMatching } from './invariants/log.ts';
import { FakeCluster } from './testing.ts';
import { designOf } from '../node/design.ts';
import { Step } from '../node/step.ts';

const write = (command: string) => ({ after: 0, entries: [{ term: 1, command }] });
const LEADING = { role: 'leader', term: 1, votedFor: 1, leader: 1 } as const;

function afterFirstEntry(voters = [1]): FakeCluster {
  const cluster = new FakeCluster(2, [logMatching]);
  Object.assign(cluster.node(1), { bootstrap: votersOnly(voters) });
  cluster.step(1, LEADING, write('lost'));
  return cluster;
}

function leadAgain(
  cluster: FakeCluster,
  role: 'follower' | 'candidate' = 'follower',
): string | null {
  cluster.restart(1, { role });
  cluster.step(1, LEADING, write('new'));
  return cluster.broken;
}

test('an entry of a sole voter that no log holds is forgotten, until it arrives somewhere', () => {
  const cluster = afterFirstEntry();
  expect(leadAgain(cluster)).toBeNull();
  cluster.follow(2, 1, 1, write('lost'));
  expect(cluster.broken).toBe('Log Matching');
});

test.each([[[1]], [[1, 2]]])('a leader of the voters %j may resume its stored term', (voters) => {
  const cluster = afterFirstEntry(voters);
  cluster.node(1).durable.term = 1;
  expect(leadAgain(cluster, 'candidate')).toBeNull();
});

test.each<[string, (cluster: FakeCluster) => void]>([
  ['a learner holds it', (cluster) => cluster.follow(2, 1, 1, write('lost'))],
  ['it was committed', (cluster) => cluster.commit(1, 1)],
  ['it is durable', (cluster) => cluster.node(1).durable.log.copyFrom(cluster.node(1).memory)],
])('the entry counts if %s', (_, prepare) => {
  const cluster = afterFirstEntry();
  prepare(cluster);
  expect(leadAgain(cluster)).toBe('Log Matching');
});

test('the entry counts if its leader needed other votes', () => {
  expect(leadAgain(afterFirstEntry([1, 2]))).toBe('Log Matching');
});

test.each([0, 1])('a leader may resume after its start, and append %d steps later', (steps) => {
  const cluster = afterFirstEntry([1, 2]);
  cluster.node(1).durable.term = 1;
  cluster.restart(1);
  if (steps === 1) cluster.step(1, LEADING);
  cluster.step(1, LEADING, write('new'));
  expect(cluster.broken).toBeNull();
});

test('a sole voter may skip terms', () => {
  const cluster = new FakeCluster(1, [logMatching]);
  for (const command of ['lost', 'new']) {
    cluster.restart(1);
    cluster.step(1, { ...LEADING, term: 2 }, { after: 0, entries: [{ term: 2, command }] });
  }
  expect(cluster.broken).toBeNull();
});

test.each([
  [0, null],
  [2, 'Log Matching'],
])(
  'an unstable log that has revealed term %i and rewrites its lost terms violates %s',
  (revealed, broken) => {
    const cluster = new FakeCluster(1, [logMatching]);
    // A sole voter of any design may lose these entries, unless its log is opaque.
    cluster.node(1).durable.isOpaque = true;
    const node = cluster.node(1);
    node.design = designOf({ design: ['unstable-log'] });
    const leadTwice = (command) => {
      for (const term of [1, 2])
        cluster.step(1, { ...LEADING, term }, { after: term - 1, entries: [{ term, command }] });
    };
    leadTwice('lost');
    cluster.ledger.revealed[1].term = revealed;
    cluster.restart(1);
    cluster.checker.started(new Step(node, null, null, node.view, []));
    leadTwice('new');
    expect(cluster.broken).toBe(broken);
  },
);
