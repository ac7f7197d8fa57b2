/** Identifies the commit under test, from a CI service or from git. */
import { spawnSync } from 'node:child_process';
import { warnOnce } from '../../lib/warnings.ts';

/** The environment variables in which CI services name the commit. */
const COMMITS = ['GITHUB_SHA', 'CI_COMMIT_SHA', 'CIRCLE_SHA1', 'BUILDKITE_COMMIT'];
const DESCRIBE = ['describe', '--always', '--dirty', '--exclude=*', '--abbrev=40'];
const GIT_MS = 5_000;

/** The full commit hash, with `-dirty` appended if files have changed. Undefined if unknown. */
export function commitUnderTest(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): string | undefined {
  const named = COMMITS.map((name) => environment[name]).find((value) => isCommit(value));
  if (named !== undefined) return named;
  const { stdout, error } = spawnSync('git', DESCRIBE, { encoding: 'utf8', timeout: GIT_MS });
  if (error !== undefined && 'code' in error && error.code === 'ETIMEDOUT')
    warnOnce('RAFT_SIM_TIME_LIMIT', `The commit is omitted: git took over ${GIT_MS / 1_000} s.`);
  const text = stdout?.trim();
  return isCommit(text) ? text : undefined;
}

/** Whether an untrusted value has the form of a commit hash. */
export function isCommit(text: unknown): text is string {
  return typeof text === 'string' && /^[0-9a-f]{7,64}(?:-dirty)?$/.test(text);
}
