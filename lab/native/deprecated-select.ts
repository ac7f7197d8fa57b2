/**
 * Up to 0.14.0, a select ordered its channels by their addresses, which decided between timers that were
 * due together. That is nearly always the order of their creation, which is used now.
 */
import { isBefore } from '../../project/config/versions.ts';
import { runTest } from './run.ts';
import type { TestBuild } from './types.ts';

/** A run of the same code, as raft-sim's `version` has stored it. */
interface StoredRun {
  readonly version: string;
  readonly test: string;
  readonly seed: bigint;
  readonly hash: string;
}

/** Returns `build` with the former order, if the present one does not repeat `stored`. Throws as `runTest` does. */
export async function withStoredSelects(build: TestBuild, stored: StoredRun): Promise<TestBuild> {
  if (!isBefore(stored.version, '0.15.0')) return build;
  const { hash } = await runTest(build, stored.test, stored.seed);
  return hash === stored.hash ? build : { ...build, selectsByAddress: true };
}
