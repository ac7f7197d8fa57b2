/** The script that plants bugs in raft/ and runs the fuzzer to find them. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

const cwd = fileURLToPath(new URL('../..', import.meta.url));

test('finds bugs in the commit rule, and lists those that it misses', async () => {
  const script = ['--import', 'tsx', 'tools/mutants/mutation-score.ts'];
  const args = ['--file', 'raft/replication/commit.ts', '--every', '9', '--events', '20000'];
  const { stdout } = await promisify(execFile)(process.execPath, [...script, ...args], { cwd });
  const [, all, found] = /raw score\) \| (\d+) \| (\d+) /.exec(stdout)!;
  expect(Number(found)).toBeGreaterThan(0);
  expect(stdout.match(/SURVIVES/g)).toHaveLength(Number(all) - Number(found));
});
