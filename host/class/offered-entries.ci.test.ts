/** A follower that acts on its memory, queues its writes, and awaits them only before it replies. */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { violationIn } from '../../test/violation-in.ts';
import { ASYNC_CLASS, hostEdited, STORE_CLASS } from './testing.ts';

const folder = temporaryFolder();

const QUEUED = [
  [
    '    this.options = options;',
    `this.writes = Promise.resolve();
    const storage = { ...options.storage };
    for (const name of ['saveVote', 'saveEntries', 'saveSnapshot']) {
      storage[name] = async (...args) => {
        this.writes = this.writes.then(() => options.storage[name](...args));
        if (this.role !== 'follower') await this.writes;
      };
    }
    this.options = { ...options, storage };`,
  ],
  [
    'return this.onInstallSnapshot(request);\n    })',
    'return this.onInstallSnapshot(request); }).finally(() => this.writes)',
  ],
];

function write(cluster, files, server, count) {
  for (let value = 1; value <= count; value++) {
    const unique = 100 * cluster.view(server).log.lastIndex + server;
    cluster.propose(server, files === STORE_CLASS ? { f: 'write', key: 0, value: unique } : unique);
    cluster.settle();
  }
}

/** n3 leads term 1 without replicating. It then hears from n1, which has committed as many entries. */
function overwrite(cluster, files, commands) {
  cluster.hold(({ from, kind }) => from === 3 && kind === 'AppendEntries');
  cluster.elect(3);
  write(cluster, files, 3, commands);
  cluster.isolate(3);
  cluster.elect(1);
  write(cluster, files, 1, commands);
  cluster.heal();
  cluster.heartbeat(1, 2);
}

describe.each([
  ['`propose`', ASYNC_CLASS],
  ['`execute`', STORE_CLASS],
])('with %s', (_, files) => {
  test.each([
    ['a no-op', 0],
    ['commands', 2],
    ['a snapshot', 20],
  ])('it may commit %s before the write that replaces its own entries', async (_what, commands) => {
    const cluster = new Cluster(await hostEdited(folder, files, QUEUED));
    overwrite(cluster, files, commands);
    expect(cluster.appliedIndex(3)).toBe(commands + 1);
  });

  test('it fails if it commits its own entry and never replaces it', async () => {
    const keeps = ['this.termAt(index) !== term;', 'this.termAt(index) === undefined;'];
    const cluster = new Cluster(await hostEdited(folder, files, [...QUEUED, keeps]));
    expect(violationIn(() => overwrite(cluster, files, 0))).toMatchObject({
      property: 'State Machine Safety',
      peer: 3,
    });
  });
});

test('it may apply a stored entry and a queued one together', async () => {
  const cluster = new Cluster(await hostEdited(folder, ASYNC_CLASS, QUEUED));
  cluster.elect(2);
  write(cluster, ASYNC_CLASS, 2, 1);
  cluster.isolate(3);
  cluster.elect(1);
  cluster.heal();
  expect(cluster.appliedIndex(3)).toBe(1);
  cluster.heartbeat(1);
  expect(cluster.appliedIndex(3)).toBe(3);
});

test('a store may write a snapshot while the entries after it are queued', async () => {
  const cluster = new Cluster(await hostEdited(folder, STORE_CLASS, QUEUED));
  cluster.isolate(3);
  cluster.elect(1);
  write(cluster, STORE_CLASS, 1, 10);
  cluster.heal();
  cluster.stall(3);
  write(cluster, STORE_CLASS, 1, 9);
  cluster.heartbeat(1);
  cluster.elect(2);
  cluster.heartbeat(2);
  cluster.stall();
  cluster.settle();
  expect(cluster.appliedIndex(3)).toBe(21);
});
