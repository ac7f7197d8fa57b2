// @isolated: it loads peers through the command line.
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runProgramAlone } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { nightlyTest } from '../../test/tiered-test.ts';

const SLOW_MS = 300_000;

test(
  'fuzz raises no alarm for the complete class',
  async () => {
    const peer = resolve('lab/examples/complete/raft.ts');
    const args = ['fuzz', '--peer', peer, '--seeds', '1..10', '--jobs', '1'];
    const { out, code } = await runProgramAlone(args, { cwd: temporaryFolder() });
    expect(out).toContain('Scenario lab-1');
    expect(code).toBe(0);
  },
  SLOW_MS,
);

test('a passing replay says that a class which persists nothing was never restarted', async () => {
  const args = ['replay', 'lab-1:1', '--peer', resolve('lab/examples/figure-2-raft.ts')];
  const { out } = await runProgramAlone(args, { cwd: temporaryFolder() });
  expect(out).toMatch(/PASS[^]*Not tested persistence/);
});

nightlyTest(
  'fuzz finds and shrinks the mistake of a class that persists nothing',
  async () => {
    const cwd = temporaryFolder();
    const peer = ['--peer', resolve('lab/examples/figure-2-raft.ts')];
    // A solution without persistence gets crashes only if this check is disabled by name.
    const crashes = ['--without', 'Restart Truth'];
    const found = await runProgramAlone(['fuzz', ...peer, ...crashes, '--jobs', '1'], { cwd });
    expect(found.out).toMatch(/VIOLATION of [^]*n\d (?:crashes|CRASHES)/);
    const shrunk = join(cwd, 'failures/.shrunk');
    const replayed = await runProgramAlone(
      ['replay', join(shrunk, readdirSync(shrunk)[0]!), ...peer],
      { cwd },
    );
    expect([found.code, replayed.code]).toEqual([1, 1]);
  },
  SLOW_MS,
);
