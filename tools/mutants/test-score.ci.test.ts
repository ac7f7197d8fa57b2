import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

const SAMPLE = 'tools/mutants/testing/sample';

test('scored tests have the built program, and notice a mutant that changes a snapshot', async () => {
  const script = ['--import', 'tsx', 'tools/mutants/test-score.ts'];
  const files = [`${SAMPLE}.ts`, `${SAMPLE}.ci.test.ts`];
  // The script must not inherit the program of this run.
  const env = { ...process.env, TEST_PROGRAM: undefined };
  const { stdout } = await promisify(execFile)(process.execPath, [...script, ...files], { env });
  expect(stdout.trim().split('\n')).toEqual([
    expect.stringMatching(/^SURVIVES .* => value \/ value$/),
    'The tests notice 4 of 5 mutants, out of 5.',
  ]);
});
