/** Runs in a separate process, because the test runner catches unhandled rejections itself. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';

test('an unhandled rejection in a lab-style server is a violation', () => {
  const url = (path: string): string =>
    JSON.stringify(pathToFileURL(join(import.meta.dirname, '..', path)).href);
  const script = `
    import { runLabClass } from ${url('run.ts')};
    import { labTestNamed } from ${url('suite/index.ts')};
    import { makeFigure2Raft } from ${url('examples/figure-2-raft.ts')};
    const make = (peers, me, persister, applyCh, env) => {
      void (async () => {
        await env.sleep(10);
        throw new Error('adrift');
      })();
      return makeFigure2Raft(peers, me, persister, applyCh, env);
    };
    const test = labTestNamed('TestInitialElection2A');
    const { report } = await runLabClass(test, { make, seed: { high: 0, low: 1 } });
    console.log(report.failure);`;
  const args = ['--import', 'tsx', '--input-type=module', '--eval', script];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stderr).toBe('');
  expect(stdout).toMatch(/a task not started with env\.go threw Error: adrift/);
});
