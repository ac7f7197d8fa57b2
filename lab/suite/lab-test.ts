/** The definition of a lab test. */
import type { KeyValueHarness } from '../key-value/harness.ts';
import type { Harness } from '../harness/harness.ts';

interface AnyTest {
  /** The course's name, such as `TestInitialElection2A`. */
  readonly name: string;
  /** The course's description, such as `initial election`. */
  readonly title: string;
  readonly servers: number;
  /** Whether the network starts out reliable. */
  readonly reliable: boolean;
  /** The bugs that the test is designed to catch. */
  readonly catches: string;
}

export interface RaftTest extends AnyTest {
  /** Since 2024, Raft is the course's third lab. */
  readonly part: `${2 | 3}${'A' | 'B' | 'C' | 'D'}`;
  /** Whether the services take snapshots. */
  readonly snapshots: boolean;
  readonly run: (h: Harness) => Promise<void>;
}

/** A test in which clients use a key/value service on top of the Raft under test. */
export interface KeyValueTest extends AnyTest {
  readonly part: '3A' | '3B';
  /** The size of Raft state in bytes above which a server takes a snapshot; -1 for never. */
  readonly maxRaftState: number;
  readonly serve: (h: KeyValueHarness) => Promise<void>;
}

export type LabTest = RaftTest | KeyValueTest;
