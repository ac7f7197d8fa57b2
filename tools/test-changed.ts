/**
 * Runs the tests of the folders that have changed since a revision, at the nightly tier and with a
 * hundredth of its seeds. With `--list`, it only prints their files.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';
import { changedFiles, testsBeside } from './changed-tests.ts';

const { values, positionals } = parseArgs({
  options: { list: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const [revision] = positionals;
if (revision === undefined || positionals.length > 1) {
  console.error('usage: npm run test:changed -- REVISION [--list]');
  process.exit(2);
}

const NIGHTLY = ['run', '-s', 'test:nightly', '--'];

function allTests(): readonly string[] {
  const json = execFileSync('npm', [...NIGHTLY, '--listTests', '--json'], { encoding: 'utf8' });
  return (JSON.parse(json) as string[]).map((path) => relative('.', path));
}

const tests = testsBeside(changedFiles('.', revision), allTests());
if (tests.length === 0) console.error(`No folder with tests has changed since ${revision}.`);
else if (values.list) console.log(tests.join('\n'));
else {
  const { status, error } = spawnSync('npm', [...NIGHTLY, '--runTestsByPath', ...tests], {
    env: { PERCENT: '1', ...process.env },
    stdio: 'inherit',
  });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
}
