/** Runs one test of a build with one seed, in a process of its own. */
import type { TestBuild, TestCommand, TestRun, TestRunOptions } from './types.ts';

/** Raise it whenever a seed changes its run. */
export const SCHEDULER_VERSION = 1;

/** Returns what makes the binary of a build repeat a run, such as under a debugger. */
export function testCommand(test: string, seed: bigint): TestCommand {
  return { args: [`-test.run=^${test}$`, '-test.v'], env: { RAFT_SIM_SEED: String(seed) } };
}

/**
 * Runs `test` with `seed`, an integer from 0 to 2^64-1. Throws RaftSimError
 * E_USAGE if the build has no such test, or if the test needs a real network or another process.
 */
export function runTest(
  _build: TestBuild,
  test: string,
  _seed: bigint,
  _options: TestRunOptions = {},
): Promise<TestRun> {
  return Promise.reject(new Error(`not implemented: running ${test}`));
}
