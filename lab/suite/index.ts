/** The course's tests in their original order: 28 for Raft and 23 for the key/value service. */
import type { KeyValueTest, LabTest, RaftTest } from './lab-test.ts';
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
