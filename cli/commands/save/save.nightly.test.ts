/** Runs the test that `raft-sim save` writes in a user's project, under node:test. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

const TWO_VOTES = resolve('scenarios/regressions/two-votes-in-a-term.json');

test('the test that raft-sim save writes runs in a package that depends on this one', async () => {
  const directory = temporaryFolder();
  const corpus = join(directory, 'corpus');
  writeFileSync(join(directory, 'package.json'), '{"type": "module"}');
  const stub = join(directory, 'node_modules/raft-sim');
  mkdirSync(stub, { recursive: true });
  // Stands in for the built package.
  const modules = { './regression': 'api/regression.ts', './raft': 'raft/index.ts' };
  const exports = Object.entries(modules).map(([name, path], i) => {
    writeFileSync(
      join(stub, `${i}.js`),
      `export * from ${JSON.stringify(pathToFileURL(resolve(path)).href)};`,
    );
    return [name, `./${i}.js`];
  });
  const manifest = { name: 'raft-sim', type: 'module', exports: Object.fromEntries(exports) };
  writeFileSync(join(stub, 'package.json'), JSON.stringify(manifest));
  await run('save', TWO_VOTES, '--as', 'two-votes', '--directory', corpus);
  const tsx = pathToFileURL(createRequire(resolve('package.json')).resolve('tsx')).href;
  const file = relative(directory, join(corpus, 'two-votes.test.ts'));
  // Otherwise the child test runner would report to this one.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const report = execFileSync(
    process.execPath,
    ['--import', tsx, '--test', '--test-reporter=tap', file],
    { cwd: directory, env, encoding: 'utf8' },
  );
  expect(report).toMatch(/^# pass 2$/m);
  expect(report).toMatch(/^# fail 0$/m);
});
