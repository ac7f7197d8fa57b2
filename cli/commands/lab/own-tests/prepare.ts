/** What `lab`, `replay` and `merge` do before they work on a directory's own Go tests. */
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import { buildTests, type TestBuild, type TestBuildOptions } from '../../../../lab/native/index.ts';
import { currentSetup, useTestBinary } from '../../../../project/config/under-test.ts';
import { givenOptions, usageError } from '../../../options/parse.ts';
import { shellQuote } from '../../../output/format.ts';

/** Throws RaftSimError E_USAGE if an option was given that is not among `allowed`. */
export function allowOnly(
  command: Command,
  allowed: readonly string[],
  what = "a directory's own Go tests",
): void {
  const option = givenOptions(command).find(
    (name) => !['--peer', '--config', '--no-config', ...allowed].includes(name),
  );
  if (option === undefined) return;
  throw usageError(
    `${option} does not apply to ${what}`,
    `These options do: ${allowed.join(', ')}.`,
  );
}

/**
 * Builds the tests in the directory of `--peer`, and makes them the code under test. `recorded` is
 * the directory that a file names. Throws RaftSimError: E_USAGE if `--peer` names no directory, and
 * the errors of `buildTests`.
 */
export async function buildOwnTests(
  options: TestBuildOptions,
  recorded = 'DIRECTORY',
): Promise<TestBuild> {
  const { ownTests } = currentSetup();
  if (ownTests === undefined) {
    throw usageError(
      "runs of a directory's own Go tests need --peer with that directory",
      `A file never loads code by itself: add --peer ${shellQuote(recorded)}`,
    );
  }
  const build = await buildTests(ownTests, options);
  useTestBinary(pathToFileURL(build.binary).href, build.code);
  return build;
}
