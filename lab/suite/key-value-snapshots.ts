/** Part 3B: the key/value servers take snapshots, so that Raft can compact its log. */
import { ELECTION_TIMEOUT_MS } from '../harness/base-harness.ts';
import type { KeyValueTest } from './lab-test.ts';
import type { KeyValueHarness } from '../key-value/harness.ts';
import { expectValue, inRounds, measureSpeed } from './key-value.ts';

const MAX_RAFT_STATE = 1_000;
const MAX_SNAPSHOT_BYTES = 500;

/**
 * Two servers make progress without the third, which must then form a majority with one of them.
 */
async function installSnapshot(h: KeyValueHarness): Promise<void> {
  const clerk = h.clerk();
  await clerk.put('a', 'A');
  await expectValue(h, clerk.get('a'), 'A');

  h.partition([0, 1], [2]);
  const first = h.clerk([0, 1]);
  for (let i = 0; i < 50; i++) await first.put(String(i), String(i));
  await h.sleep(ELECTION_TIMEOUT_MS);
  await first.put('b', 'B');
  h.checkLog();

  h.partition([0, 2], [1]);
  const second = h.clerk([0, 2]);
  await second.put('c', 'C');
  await second.put('d', 'D');
  for (const [key, value] of [
    ['a', 'A'],
    ['b', 'B'],
    ['1', '1'],
    ['49', '49'],
  ] as const) {
    await expectValue(h, second.get(key), value);
  }

  h.connectAll();
  await clerk.put('e', 'E');
  for (const [key, value] of [
    ['c', 'C'],
    ['e', 'E'],
    ['1', '1'],
  ] as const) {
    await expectValue(h, clerk.get(key), value);
  }
}

async function measureSnapshot(h: KeyValueHarness): Promise<void> {
  const clerk = h.clerk();
  for (let i = 0; i < 200; i++) {
    for (const value of ['0', '1']) {
      await clerk.put('x', value);
      await expectValue(h, clerk.get('x'), value);
    }
  }
  h.checkLog();
  const size = h.snapshotSize();
  if (size > MAX_SNAPSHOT_BYTES) {
    h.fail(`expected a snapshot of at most ${MAX_SNAPSHOT_BYTES} bytes, found ${size}`);
  }
}

const BASE = { part: '3B', servers: 5, reliable: true, maxRaftState: MAX_RAFT_STATE } as const;

/** The tests of part 3B, in the lab's order. */
export const keyValueSnapshots: readonly KeyValueTest[] = [
  {
    ...BASE,
    name: 'TestSnapshotRPC3B',
    title: 'InstallSnapshot RPC',
    servers: 3,
    catches: 'a server that never gets the snapshot that it needs',
    serve: installSnapshot,
  },
  {
    ...BASE,
    name: 'TestSnapshotSize3B',
    title: 'snapshot size is reasonable',
    servers: 3,
    catches: 'snapshots that keep unnecessary data',
    serve: measureSnapshot,
  },
  {
    ...BASE,
    name: 'TestSpeed3B',
    title: 'ops complete fast enough',
    servers: 3,
    catches: 'snapshots that delay the clients',
    serve: measureSpeed,
  },
  inRounds(
    {
      ...BASE,
      name: 'TestSnapshotRecover3B',
      title: 'restarts, snapshots, one client',
      catches: 'a restart that does not restore both the snapshot and the log',
    },
    { clients: 1, restarts: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestSnapshotRecoverManyClients3B',
      title: 'restarts, snapshots, many clients',
      catches: 'snapshots that omit the client sessions',
    },
    { clients: 20, restarts: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestSnapshotUnreliable3B',
      title: 'unreliable net, snapshots, many clients',
      reliable: false,
      catches: 'a stale snapshot that rolls a server back',
    },
    { clients: 5 },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestSnapshotUnreliableRecover3B',
      title: 'unreliable net, restarts, snapshots, many clients',
      reliable: false,
      catches: 'requests that are retried across a snapshot and a restart',
    },
    { clients: 5, restarts: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestSnapshotUnreliableRecoverConcurrentPartition3B',
      title: 'unreliable net, restarts, partitions, snapshots, many clients',
      reliable: false,
      catches: 'bugs that need message loss, restarts, partitions and snapshots together',
    },
    { clients: 5, restarts: true, partitions: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable3B',
      title: 'unreliable net, restarts, partitions, snapshots, random keys, many clients',
      servers: 7,
      reliable: false,
      catches: 'results that are not linearizable',
    },
    { clients: 15, restarts: true, partitions: true, sharedKeys: true },
  ),
];
