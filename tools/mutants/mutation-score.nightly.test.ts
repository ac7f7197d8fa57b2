/** The script that plants mistakes in raft/ and lets the fuzzer look for them. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

const cwd = fileURLToPath(new URL('../..', import.meta.url));

test('finds mistakes in the commit rule, and says which it does not find', async () => {
  const script = ['--import', 'tsx', 'tools/mutants/mutation-score.ts'];
  const args = ['--file', 'raft/replication/commit.ts', '--every', '3', '--events', '10000'];
  const { stdout } = await promisify(execFile)(process.execPath, [...script, ...args], { cwd });
  const [, all, found] = /raw score\) \| (\d+) \| (\d+) /.exec(stdout)!;
  expect(Number(all)).toBeGreaterThan(15);
  expect(Number(found) / Number(all)).toBeGreaterThan(0.5);
  expect(stdout.match(/SURVIVES/g)).toHaveLength(Number(all) - Number(found));
});
