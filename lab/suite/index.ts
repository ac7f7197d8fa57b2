/** The course's tests in their original order: 28 for Raft and 23 for the key/value service. */
import type { KeyValueTest, LabTest, RaftTest } from './lab-test.ts';
import type { Edition } from '../api/guest.ts';
import { elections } from './elections.ts';
import { keyValue } from './key-value.ts';
import { keyValueSnapshots } from './key-value-snapshots.ts';
import { replication } from './replication.ts';
import { persistence } from './persistence.ts';
import { snapshots } from './snapshots.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** The Raft tests, parts 2A to 2D. */
export const LAB_TESTS: readonly RaftTest[] = [
  ...elections,
  ...replication,
  ...persistence,
  ...snapshots,
];

/** The key/value tests, parts 3A and 3B. */
export const KEY_VALUE_TESTS: readonly KeyValueTest[] = [...keyValue, ...keyValueSnapshots];

export const ALL_LAB_TESTS: readonly LabTest[] = [...LAB_TESTS, ...KEY_VALUE_TESTS];

/** Returns the test with this name in the 2022 edition, such as `TestInitialElection2A`. */
export function labTestNamed(name: string): LabTest | undefined {
  argumentsOf('labTestNamed').text('name', name);
  return ALL_LAB_TESTS.find((test) => test.name === name);
}

/** The Raft tests under their names since 2024, parts 3A to 3D. Only Go solutions use them. */
const THIRD_LAB_TESTS: readonly RaftTest[] = LAB_TESTS.map((test) => ({
  ...test,
  name: test.name.replace(/2(?=[A-D]$)/, '3'),
  part: test.part.replace('2', '3') as RaftTest['part'],
}));

/** No name has two meanings. */
export const TESTS_OF_ALL_EDITIONS: readonly LabTest[] = [...ALL_LAB_TESTS, ...THIRD_LAB_TESTS];

/** Returns the test with this name in any edition. */
export function testOfAnyEdition(name: string): LabTest | undefined {
  return TESTS_OF_ALL_EDITIONS.find((test) => test.name === name);
}

/** Returns the Raft tests of an edition, under its own names. */
export function testsOfEdition({ raftLab, tests }: Edition): readonly RaftTest[] {
  const all = raftLab === 2 ? LAB_TESTS : THIRD_LAB_TESTS;
  return all.filter((_, i) => tests.includes(LAB_TESTS[i]!.name));
}
