/** Part 3A: a key/value service without snapshots. */
import { ELECTION_TIMEOUT_MS } from '../harness/base-harness.ts';
import type { KeyValueTest } from './lab-test.ts';
import { Tasks } from '../harness/tasks.ts';
import type { KeyValueHarness } from '../key-value/harness.ts';
import { playRounds, type Rounds } from '../key-value/rounds.ts';

/** The tests require three operations per heartbeat interval of 100 ms. */
const MAX_OPERATION_MS = 100 / 3;
const APPENDS = 1_000;

/** Checks that sequential operations do not each wait for the next heartbeat. */
export async function measureSpeed(h: KeyValueHarness): Promise<void> {
  const clerk = h.clerk();
  await clerk.get('x');
  const startMs = h.nowMs();
  let expected = '';
  for (let i = 0; i < APPENDS; i++) {
    const value = `x 0 ${i} y`;
    await clerk.append('x', value);
    expected += value;
  }
  const eachMs = (h.nowMs() - startMs) / APPENDS;
  if ((await clerk.get('x')) !== expected) {
    h.fail('expected all that was appended, once and in order, found another value');
  }
  if (eachMs > MAX_OPERATION_MS) {
    h.fail(
      `expected at most ${MAX_OPERATION_MS.toFixed(1)} ms an operation, found ${eachMs.toFixed(1)}`,
    );
  }
}

async function appendToOneKey(h: KeyValueHarness): Promise<void> {
  const reader = h.clerk();
  await reader.put('k', '');
  const clerks = new Tasks();
  const clients = 5;
  const each = 10;
  for (let client = 0; client < clients; client++) {
    clerks.start(async () => {
      const clerk = h.clerk();
      for (let i = 0; i < each; i++) await clerk.append('k', `x ${client} ${i} y`);
    });
  }
  await clerks.join();
  const found = await reader.get('k');
  for (let client = 0; client < clients; client++) {
    const own = [...found.matchAll(/x (\d+) (\d+) y/g)].filter(([, by]) => by === String(client));
    if (own.map(([, , i]) => i).join() !== Array.from({ length: each }, (_, i) => i).join()) {
      h.fail(
        `expected ${each} appends of client ${client}, once and in order, found ${own.join()}`,
      );
    }
  }
}

/** Partitions off the leader and one follower. Only the majority may complete operations. */
async function cutOffLeader(h: KeyValueHarness): Promise<void> {
  const clerk = h.clerk();
  await clerk.put('1', '13');
  const leader = h.all.find((i) => h.getState(i).isLeader) ?? 0;
  const minority = [leader, (leader + 1) % h.servers];
  const majority = h.all.filter((i) => !minority.includes(i));
  h.partition(majority, minority);

  const among = h.clerk(majority);
  await among.put('1', '14');
  await expectValue(h, among.get('1'), '14');

  let completed = 0;
  const cutOff = new Tasks();
  const [writer, reader] = [h.clerk(minority), h.clerk(minority)];
  cutOff.start(async () => {
    await writer.put('1', '15');
    completed++;
  });
  cutOff.start(async () => {
    await reader.get('1');
    completed++;
  });
  await h.sleep(1_000);
  if (completed > 0) h.fail('expected no answer from a minority, found one');
  await expectValue(h, among.get('1'), '14');
  await among.put('1', '16');
  await expectValue(h, among.get('1'), '16');

  h.connectAll();
  writer.to = h.all;
  reader.to = h.all;
  await h.sleep(ELECTION_TIMEOUT_MS);
  const healedMs = h.nowMs();
  await cutOff.join();
  if (h.nowMs() - healedMs > 3_000) h.fail('expected an answer within 3 s after the heal');
  await expectValue(h, clerk.get('1'), '15');
}

export async function expectValue(
  h: KeyValueHarness,
  reading: Promise<string>,
  expected: string,
): Promise<void> {
  const found = await reading;
  if (found !== expected) h.fail(`expected the value ${expected}, found ${found}`);
}

const BASE = { part: '3A', servers: 5, reliable: true, maxRaftState: -1 } as const;

/** Defines a test that runs the generic workload of {@link playRounds}. */
export function inRounds(test: Omit<KeyValueTest, 'serve'>, rounds: Rounds): KeyValueTest {
  return { ...test, serve: (h) => playRounds(h, rounds) };
}

/** The tests of part 3A, in the lab's order. */
export const keyValue: readonly KeyValueTest[] = [
  inRounds(
    {
      ...BASE,
      name: 'TestBasic3A',
      title: 'one client',
      catches: 'a service that answers before its Raft has agreed',
    },
    { clients: 1 },
  ),
  {
    ...BASE,
    name: 'TestSpeed3A',
    title: 'ops complete fast enough',
    servers: 3,
    catches: 'commands that wait for the next heartbeat',
    serve: measureSpeed,
  },
  inRounds(
    {
      ...BASE,
      name: 'TestConcurrent3A',
      title: 'many clients',
      catches: 'answers that reach another client',
    },
    { clients: 5 },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestUnreliable3A',
      title: 'unreliable net, many clients',
      reliable: false,
      catches: 'a repeated request that takes effect twice',
    },
    { clients: 5 },
  ),
  {
    ...BASE,
    name: 'TestUnreliableOneKey3A',
    title: 'concurrent append to same key, unreliable',
    servers: 3,
    reliable: false,
    catches: 'appends that are lost, duplicated or out of order',
    serve: appendToOneKey,
  },
  {
    ...BASE,
    name: 'TestOnePartition3A',
    title: 'progress in majority, none in minority, completion after heal',
    catches: 'a leader that replies although it is partitioned',
    serve: cutOffLeader,
  },
  inRounds(
    {
      ...BASE,
      name: 'TestManyPartitionsOneClient3A',
      title: 'partitions, one client',
      catches: 'a client that keeps waiting for a partitioned leader',
    },
    { clients: 1, partitions: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestManyPartitionsManyClients3A',
      title: 'partitions, many clients',
      catches: 'an answer for a command that another leader has replaced',
    },
    { clients: 5, partitions: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestPersistOneClient3A',
      title: 'restarts, one client',
      catches: 'state that a restart loses',
    },
    { clients: 1, restarts: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestPersistConcurrent3A',
      title: 'restarts, many clients',
      catches: 'commands that are applied twice after a restart',
    },
    { clients: 5, restarts: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestPersistConcurrentUnreliable3A',
      title: 'unreliable net, restarts, many clients',
      reliable: false,
      catches: 'requests that are retried across a restart',
    },
    { clients: 5, restarts: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestPersistPartition3A',
      title: 'restarts, partitions, many clients',
      catches: 'logs that diverge before a restart',
    },
    { clients: 5, restarts: true, partitions: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestPersistPartitionUnreliable3A',
      title: 'unreliable net, restarts, partitions, many clients',
      reliable: false,
      catches: 'bugs that need message loss, restarts and partitions together',
    },
    { clients: 5, restarts: true, partitions: true },
  ),
  inRounds(
    {
      ...BASE,
      name: 'TestPersistPartitionUnreliableLinearizable3A',
      title: 'unreliable net, restarts, partitions, random keys, many clients',
      servers: 7,
      reliable: false,
      catches: 'results that are not linearizable',
    },
    { clients: 15, restarts: true, partitions: true, sharedKeys: true },
  ),
];
