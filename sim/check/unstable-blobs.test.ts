/** With blobs and the design `unstable-log`, a leader's commit may rest on a write that nobody can see. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { DESIGNS } from '../../test/generated-peers/designs.ts';
import { second } from '../../test/recovery/peers.ts';
import { replace } from '../../tools/mutants/edits.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';

function elected(storage, ...edits) {
  const peer = second(...edits, DESIGNS['unstable-log'], DESIGNS[storage]);
  const cluster = new Cluster({ ...peer, storage, design: ['unstable-log'] });
  cluster.elect(1);
  cluster.heartbeat(1, 2);
  return cluster;
}

/** n1 commits a command without finishing its write, and crashes. */
function loseCommit(cluster) {
  cluster.propose(1, 'lost');
  cluster.settle(({ to }) => to === 3, [1]);
  const { commitIndex, log } = cluster.view(1);
  expect(log.entryAt(commitIndex).command).toBe('lost');
  cluster.crash(1);
  cluster.restart(1);
  return commitIndex;
}

test.each(['blobs', 'hidden'])(
  'a server that has become the sole voter may lose a commit that it has not applied (%s)',
  (storage) => {
    const cluster = elected(storage);
    for (const voters of [[1, 2], [1]]) {
      cluster.ask(1, { type: 'reconfigure', id: voters.join(), voters, learners: [] });
      cluster.heartbeat(1, 2);
    }
    const index = loseCommit(cluster);
    cluster.elect(1);
    cluster.heartbeat(1, 2);
    expect(cluster.view(1).log.entryAt(index).kind).toBe('noop');
  },
);

/** n1 and n3 go on without n2, which alone has the lost entry. */
function replaceCommit(cluster) {
  const index = loseCommit(cluster);
  cluster.isolate(2);
  cluster.elect(3);
  cluster.heartbeat(3, 2);
  return cluster.view(3).log.entryAt(index);
}

test('a leader that sends while it writes may lose such a commit too', () => {
  expect(replaceCommit(elected('blobs', VARIANTS['send-while-writing'])).kind).toBe('noop');
});

test('a commit counts once it is applied', () => {
  const hasty = replace("['apply', 'applySnapshot',", "['applySnapshot',");
  const peer = second(
    VARIANTS['send-while-writing'],
    DESIGNS['unstable-log'],
    hasty,
    DESIGNS.blobs,
  );
  const cluster = new Cluster({ ...peer, storage: 'blobs', design: ['unstable-log'] });
  cluster.elect(1);
  cluster.heartbeat(1, 2);
  expect(() => replaceCommit(cluster)).toThrow(/Leader Completeness/);
});
