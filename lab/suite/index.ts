/** The suites: the 28 tests of a Raft, parts 2A to 2D, and the 23 of a key/value service above it, in the order of the lab. */
import type { KeyValueTest, LabTest, RaftTest } from '../report/lab-test.ts';
import { elections } from './elections.ts';
import { keyValue } from './key-value.ts';
import { keyValueSnapshots } from './key-value-snapshots.ts';
import { log } from './log.ts';
import { persistence } from './persistence.ts';
import { snapshots } from './snapshots.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** Those of a Raft. */
export const LAB_TESTS: readonly RaftTest[] = [...elections, ...log, ...persistence, ...snapshots];

/** Those of a key/value service. */
export const KEY_VALUE_TESTS: readonly KeyValueTest[] = [...keyValue, ...keyValueSnapshots];

export const ALL_LAB_TESTS: readonly LabTest[] = [...LAB_TESTS, ...KEY_VALUE_TESTS];

/** The test of this name, `TestInitialElection2A`. */
export function labTestNamed(name: string): LabTest | undefined {
  argumentsOf('labTestNamed').text('name', name);
  return ALL_LAB_TESTS.find((test) => test.name === name);
}
