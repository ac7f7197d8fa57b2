/**
 * Up to 0.14.0, a select ordered its channels by their addresses, which decided between timers that were
 * due together. That is nearly always the order of their creation, which is used now. A file's version
 * does not tell the order, because `merge` and `--resume` write the files of older runs again.
 */
import { runTest } from './run.ts';
import type { TestBuild } from './types.ts';

/** A stored run of the same code. */
interface StoredRun {
  readonly test: string;
  readonly seed: bigint;
  readonly hash: string;
}

/** Returns `build` with the former order, if only that one repeats `stored`. Throws as `runTest` does. */
export async function withStoredSelects(build: TestBuild, stored: StoredRun): Promise<TestBuild> {
  for (const each of [build, { ...build, selectsByAddress: true }]) {
    const { hash } = await runTest(each, stored.test, stored.seed);
    if (hash === stored.hash) return each;
  }
  return build;
}
