// @isolated: it changes the environment.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import Environment from './environment.ts';
import { temporaryFolder } from '../temporary-folder.ts';

/** An environment nested in that of this test; its temporary folder replaces ours. */
function create(): Environment {
  const projectConfig = { globals: {}, testEnvironmentOptions: {}, fakeTimers: {} };
  const context = { console, docblockPragmas: {}, testPath: '/leaky.test.ts' };
  type Arguments = ConstructorParameters<typeof Environment>;
  return new Environment(
    ...([
      { projectConfig, globalConfig: { testTimeout: 600_000 } },
      context,
    ] as unknown as Arguments),
  );
}

test('each test file has a private temporary folder', () => {
  expect(basename(tmpdir())).toMatch(/^raft-sim-tests-/);
  expect(dirname(temporaryFolder())).toBe(tmpdir());
});

test('leftover files are reported by name and removed', async () => {
  const outer = tmpdir();
  const clean = create();
  await clean.teardown();
  const leaky = create();
  leaky.handleTestEvent({ name: 'run_start' });
  const inner = process.env['TMPDIR']!;
  mkdirSync(join(inner, 'raft-sim-left'));
  writeFileSync(join(inner, 'raft-sim-left', 'file'), '');
  await expect(leaky.teardown()).rejects.toThrow(
    '/leaky.test.ts leaves in the temporary folder: raft-sim-left',
  );
  expect(process.env['TMPDIR']).toBe(outer);
  expect(readdirSync(dirname(inner))).not.toContain(basename(inner));
});

test('leftover files are not reported after a failed test', async () => {
  const failing = create();
  mkdirSync(join(process.env['TMPDIR']!, 'raft-sim-left'));
  failing.handleTestEvent({ name: 'test_fn_failure' });
  await expect(failing.teardown()).resolves.toBeUndefined();
});
