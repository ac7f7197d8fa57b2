/** Builds a directory's own `go test` binary on the deterministic runtime. */
import { readdirSync } from 'node:fs';
import type { TestBuild, TestBuildOptions } from './types.ts';

/** Reports whether `directory` is one that holds Go tests. It does not need Go. */
export function hasGoTests(directory: string): boolean {
  try {
    return readdirSync(directory).some((name) => /^[^._].*_test\.go$/.test(name));
  } catch {
    return false;
  }
}

/**
 * Builds the tests of the package in `directory`, and reports progress on standard error. Throws
 * RaftSimError: E_USAGE if Go is missing or unsupported or there is no test, E_SYNTAX if the package
 * does not compile, E_WRITE if the cache cannot be written.
 */
export function buildTests(directory: string, _options: TestBuildOptions = {}): Promise<TestBuild> {
  return Promise.reject(new Error(`not implemented: building ${directory}`));
}
