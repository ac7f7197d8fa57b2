/** Entries that are in the memory of a class, but neither in its storage nor in what it shows. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { hostClass, PLAIN } from '../../test/generated-classes/choices.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const EAGER = {
  ...PLAIN,
  order: 'write-behind',
  followerCommits: 'at-once',
  leaderSends: 'at-once',
};

/** Plays `script`, and returns the result of its replay. */
async function play(choices, showsLog, script) {
  const peer = await hostClass(temporaryFolder(), { ...EAGER, ...choices }, showsLog);
  const cluster = new Cluster(peer);
  try {
    script(cluster);
  } catch (error) {
    // The replay repeats a violation, and a missing verdict.
    if (error.violation === undefined && error.limit === undefined) throw error;
  }
  return runSchedule(peer, cluster.schedule());
}

function proposeAlone(cluster) {
  cluster.elect(1);
  cluster.isolate(1);
  for (const command of [1, 2, 3]) cluster.propose(1, command);
  cluster.settle();
}

function proposeBehindStalledDisk(cluster) {
  cluster.elect(1);
  cluster.stall(1);
  for (const command of [1, 2, 3]) cluster.propose(1, command);
  cluster.settle();
}

test('followers may acknowledge entries that their leader has only queued', async () => {
  const result = await play({ queue: 'chain' }, false, (cluster) => {
    proposeBehindStalledDisk(cluster);
    cluster.stall();
    cluster.settle();
  });
  expect(result).toMatchObject({ verdict: 'pass', committed: 4 });
});

test('a leader may send its entries at once, and write them at its next heartbeat', async () => {
  const result = await play({ queue: 'batch', flushesAtHeartbeat: true }, false, (cluster) => {
    cluster.elect(1);
    for (const command of [1, 2, 3]) cluster.propose(1, command);
    cluster.settle();
    cluster.heartbeat(1, 2);
  });
  expect(result).toMatchObject({ verdict: 'pass', committed: 4 });
});

test.each([
  ['none', 'violation'],
  ['chain', 'limit'],
])(
  'with the queue %s, a commit by a minority during a write gives a %s',
  async (queue, verdict) => {
    const result = await play(
      { queue, bug: 'minority-commits', noop: 'on-demand' },
      false,
      proposeAlone,
    );
    expect(result.verdict).toBe(verdict);
  },
);

test('a script ends with an error where a violation is withheld', async () => {
  const choices = { ...EAGER, queue: 'chain', bug: 'minority-commits', noop: 'on-demand' };
  const cluster = new Cluster(await hostClass(temporaryFolder(), choices, false));
  expect(() => proposeAlone(cluster)).toThrow('`showsLog: true`');
});

test.each([
  ['queues its writes', { queue: 'immediate' }],
  ['has files', { disk: 'files' }],
  ['shows the snapshot early', { queue: 'immediate', showsCut: true }],
])('a class that %s may append, commit and cut a no-op in one step', async (_, choices) => {
  const cuts = { compaction: 'cut-first', snapshotEvery: 2, onlyCompacts: 3, ...choices };
  const result = await play(cuts, true, (cluster) => {
    // n3 gets the no-op of n2 together with its commit.
    cluster.elect(1);
    cluster.heartbeat(1);
    cluster.isolate(3);
    cluster.elect(2);
    cluster.heal();
    cluster.heartbeat(2);
    cluster.propose(2, 1);
    cluster.settle();
    cluster.heartbeat(2);
  });
  expect(result).toMatchObject({ verdict: 'pass', committed: 3 });
});
