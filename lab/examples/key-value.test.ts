/** User-written key/value services: the complete one passes, and each planted bug is reported. */
import { expect, test } from '@jest/globals';
import { leading, sized } from '../../test/tier.ts';
import type { LabKeyValue } from '../api/api.ts';
import { runLabClass } from '../run.ts';
import { KEY_VALUE_TESTS, labTestNamed } from '../suite/index.ts';
import makeComplete from './complete/key-value.ts';
import { make } from './complete/raft.ts';
import * as bugs from './testing/key-value-bugs.ts';
import { ciTest } from '../../test/tiered-test.ts';

const PLANTED: Readonly<Record<string, LabKeyValue>> = { ...bugs };

const QUICK = [
  'TestUnreliableOneKey3A',
  'TestOnePartition3A',
  'TestSnapshotRPC3B',
  'TestSnapshotUnreliableRecoverConcurrentPartition3B',
  'TestPersistPartitionUnreliable3A',
];
const rank = (name: string): number => QUICK.indexOf(name) + 1 || QUICK.length + 1;
const names = KEY_VALUE_TESTS.map(({ name }) => name).toSorted((a, b) => rank(a) - rank(b));

async function failureOf(keyValue: LabKeyValue, name: string, low: number): Promise<string | null> {
  const peer = Object.assign((...args: Parameters<typeof make>) => make(...args), { keyValue });
  const { report } = await runLabClass(labTestNamed(name)!, { make: peer, seed: { high: 0, low } });
  return report.failure;
}

/** Only a few: the example persists its whole log for each command, so all would take minutes. */
const TESTS = leading(names, 3, 3);

ciTest.each(TESTS)('the complete service passes %s', async (name) => {
  const options = { make: makeComplete, seed: { high: 0, low: 1 } };
  const { report } = await runLabClass(labTestNamed(name)!, options);
  expect(report).toMatchObject({ failure: null, warnings: [] });
  expect(report.commands).toBeGreaterThan(5);
});

const FOUND: readonly (readonly [string, string, string])[] = [
  ['repeatedRequest', 'TestUnreliableOneKey3A', 'once and in order'],
  ['requestsNotCaptured', 'TestSnapshotUnreliableRecover3B', 'once and in order'],
  ['filteredOnArrival', 'TestPersistPartitionUnreliable3A', 'to read what it has appended'],
  ['answeredByIndex', 'TestOnePartition3A', 'expected the value 15, found 16'],
  ['expiredByClock', 'TestUnreliableOneKey3A', 'once and in order'],
  ['readAtOnce', 'TestOnePartition3A', 'expected no answer from a minority, found one'],
  ['oneServerOnly', 'TestOnePartition3A', 'expected an answer to client 1, found none in 30 s'],
  ['raftHidden', 'TestSnapshotRPC3B', 'not a server with the raft that it has made'],
  ['methodMissing', 'TestSnapshotRPC3B', "has no method 'read', which a client called"],
  [
    'clerkThrows',
    'TestSnapshotRPC3B',
    'expected an answer from the clerk, found Error: not written yet',
  ],
];

test('each bug is listed', () => {
  expect(FOUND.map(([name]) => name).toSorted()).toEqual(Object.keys(PLANTED).toSorted());
});

ciTest.each(FOUND)('%s fails %s: %s', async (bug, name, found) => {
  const failures: (string | null)[] = [];
  for (let low = 1; low <= sized(3); low++) {
    failures.push(await failureOf(PLANTED[bug]!, name, low));
    if (failures.at(-1)?.includes(found)) return;
  }
  expect(failures).toContain(found);
});
