/** Which state of the user's code runs: the commit, as a CI service or git says. */
import { spawnSync } from 'node:child_process';

/** Where a CI service says which commit it has checked out. */
const COMMITS = ['GITHUB_SHA', 'CI_COMMIT_SHA', 'CIRCLE_SHA1', 'BUILDKITE_COMMIT'];
const DESCRIBE = ['describe', '--always', '--dirty', '--exclude=*', '--abbrev=40'];
const GIT_MS = 5_000;

/** Its full name, with `-dirty` behind it if files were changed since; undefined if nobody knows one. */
export function commitUnderTest(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): string | undefined {
  const named = COMMITS.map((name) => environment[name]).find((value) => isCommit(value));
  if (named !== undefined) return named;
  const { stdout } = spawnSync('git', DESCRIBE, { encoding: 'utf8', timeout: GIT_MS });
  const text = stdout?.trim();
  return isCommit(text) ? text : undefined;
}

/** Whether a text, from wherever it comes, can be the name of one. */
export function isCommit(text: unknown): text is string {
  return typeof text === 'string' && /^[0-9a-f]{7,64}(?:-dirty)?$/.test(text);
}
