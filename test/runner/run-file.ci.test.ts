/** Runs Jest with this project's runner on small test files. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

/** Returns the output of one worker that runs `files`. */
function jestOn(files, testTimeout = 120_000) {
  const head = "import { expect, test } from '@jest/globals';\n";
  const texts = Object.entries(files).map(([name, text]) => [`${name}.test.ts`, head + text]);
  const folder = writeFiles(temporaryFolder(), {
    ...Object.fromEntries(texts),
    'package.json': { type: 'module' },
  });
  const config = JSON.stringify({
    roots: [folder],
    testTimeout,
    testEnvironment: resolve('test/runner/environment.ts'),
    testRunner: resolve('test/runner/run-file.mts'),
    transform: { '\\.ts$': '@swc/jest' },
    workerIdleMemoryLimit: '4GB',
    cacheDirectory: temporaryFolder(),
  });
  const args = ['node_modules/jest/bin/jest.js', '--config', config, '--maxWorkers=1'];
  const env = { ...process.env, TMPDIR: temporaryFolder(), FORCE_COLOR: '0' };
  const { status, stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
  return { status, stderr };
}

test('files share their modules, but not their tests, and one that exits or changes shared state fails', () => {
  const counting = `import { seen } from '${writeFiles(temporaryFolder(), { 'seen.mjs': 'export const seen = [];' })}/seen.mjs';
    test('counts', () => void process.stderr.write('loads: ' + seen.push(0) + '\\n'));`;
  const { status, stderr } = jestOn({
    first: counting,
    second: counting,
    failing: "test('fails', () => expect(1).toBe(2));",
    exiting: "test('exits', () => process.exit(0));",
    leaking: "test('leaks', () => void (process.env.LEAK = '1'));",
  });
  expect([status, stderr.match(/loads: \d/g)]).toEqual([1, ['loads: 1', 'loads: 2']]);
  expect(stderr).toContain('leaking.test.ts changed the environment');
  expect(stderr).toContain('The test has called process.exit(0).');
  expect(stderr).toMatch(/Tests: +2 failed, 2 passed, 4 total/);
});

test('a test that waits or loops for ever is stopped and named', () => {
  const { status, stderr } = jestOn(
    {
      waiting: "test('waits', () => new Promise(() => {}), 1);",
      // This blocks the thread as a loop does, without the use of a core.
      blocking:
        "test('blocks', () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));",
    },
    20_000,
  );
  expect(status).toBe(1);
  expect(stderr).toMatch(/● waits\s+thrown: "Exceeded timeout/);
  expect(stderr).toMatch(/The test 'blocks' of \S+blocking\.test\.ts hangs/);
});
