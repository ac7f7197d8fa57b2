/** The example CI configurations agree with their systems. ci-examples.ci.test.ts runs their commands. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from './temporary-folder.ts';

const read = (name) => readFileSync(join('examples/ci', name), 'utf8');

test('a pod starts as many workers as it requests CPUs', () => {
  const text = read('kubernetes.yml');
  expect(text).toContain(`--jobs ${/cpu: '(\d+)'/.exec(text)[1]} `);
});

test('each attempt uploads and deploys a page of its own', () => {
  const names = [...read('github-nightly.yml').matchAll(/^ {10}(?:artifact_)?name: (.*)/gm)];
  expect(names.map(([, name]) => name)).toEqual(
    Array(2).fill('github-pages-${{ github.run_attempt }}'),
  );
});

test.each(['4711', '4711;north'])('the merge waits for the array if sbatch prints %s', (id) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'sbatch'), `#!/bin/sh\necho "$2" >> calls\necho '${id}'\n`, {
    mode: 0o755,
  });
  const env = { PATH: `${cwd}:${process.env.PATH}` };
  execFileSync('bash', [resolve('examples/ci/slurm.sh')], { cwd, env });
  expect(readFileSync(join(cwd, 'calls'), 'utf8')).toMatch(/\n--dependency=afterany:4711\n$/);
});
