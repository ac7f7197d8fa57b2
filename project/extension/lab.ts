/**
 * The table through which the rest of the product reaches the 6.824 lab. Every entry imports its
 * module on demand, so a process that tests another peer loads no code of the lab.
 *
 * The lab builds on project/, campaign/ and cli/, and this table is the only way back.
 * tools/import-rules.ts enforces that. project/files/lab-formats.ts recognises the lab's files without it.
 */

export type { GoBuild } from '../../lab/go/build.ts';
export type { OpenedLabRun } from '../../lab/campaign/open.ts';

export const LAB = {
  // Loaders.
  /** Gives lab-style servers the peer contract, and provides their scenarios. */
  bridge: () => import('../../lab/project/bridge.ts'),
  /** Compiles a solution in Go. */
  goBuild: () => import('../../lab/go/build.ts'),
  /** Loads a compiled solution. */
  goSolution: () => import('../../lab/go/solution.ts'),
  /** Finds a directory's own Go tests. */
  ownTests: () => import('../../lab/native/index.ts'),

  // Campaign kinds.
  /** The jobs of a worker that runs the lab's tests. */
  jobs: () => import('../../lab/campaign/runs.ts'),
  /** The jobs of a worker that repeats a failed test. */
  rerunJobs: () => import('../../lab/campaign/failure.ts'),
  /** Merges the shards of the kinds `lab` and `own-tests`. */
  mergers: () => import('../../lab/cli/merge.ts'),

  // File formats.
  /** Opens and repeats a lab run file. */
  labRunFile: () => import('../../lab/campaign/open.ts'),
  /** Replays a run of a directory's own Go tests. */
  testRunFile: () => import('../../lab/cli/own-tests/replay.ts'),

  // Commands.
  /** Adds `raft-sim lab`. */
  command: () => import('../../lab/cli/lab.ts'),
  /** The tests that `raft-sim list` names. */
  suite: () => import('../../lab/suite/index.ts'),
} as const;

/** The names of the scenarios that exist only while lab-style servers are under test. */
export const LAB_SCENARIO_NAMES = { first: 'lab-1', second: 'lab-2' } as const;
