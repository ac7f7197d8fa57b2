/** What merge prints. campaign/journal/merge.test.ts tests the merging itself. */
import { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { edit } from '../../../test/journals.ts';
import { findResults } from '../../../campaign/journal/merge.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { withoutSpeed } from '../../../test/timeless.ts';

const folder = temporaryFolder();
const results = join(folder, 'results');
const SEEDS = ['fuzz', '--scenario', 'canary@uniform', '--seeds', '1..30', '--no-shrink'];

const part = (index: number): Promise<Outcome> =>
  run(...SEEDS, '--shard', `${index}/3`, '--results', results);

beforeAll(async () => {
  for (const index of [3, 1]) await part(index);
});

test('a missing shard is named', async () => {
  const { code, out } = await run('merge', results, '--no-shrink');
  expect(out).toContain('seeds from 1..30 in 2 of 3 shards: 20 runs');
  expect(out).toContain('Missing    shard 2 of 3');
  expect(code).toBe(1);
});

ciTest('the report matches that of a single machine', async () => {
  await part(2);
  const merged = await run('merge', results, '--no-shrink', '--verbose');
  const failures = join(folder, 'failures');
  const args = [...SEEDS, '--max-failures', '1000', '--failures', failures, '--verbose'];
  const alone = await run(...args);
  expect(withoutSpeed(merged.out.replaceAll(results, failures))).toBe(withoutSpeed(alone.out));
  expect([merged.code, alone.code]).toEqual([1, 1]);
});

ciTest('no stored file changes, and the printed files hold what was printed', async () => {
  const stored = temporaryFolder();
  const reporters = ['--reporter', 'console', '--reporter', `junit=${join(folder, 'r.xml')}`];
  await run('fuzz', '--scenario', 'canary', '--seeds', '2..2', '--results', stored, ...reporters);
  const files = readdirSync(stored, { recursive: true, encoding: 'utf8' })
    .map((name) => join(stored, name))
    .filter((path) => statSync(path).isFile());
  // Another version would have written other bytes.
  for (const path of files) writeFileSync(path, '\n', { flag: 'a' });
  const contents = () => files.map((path) => readFileSync(path, 'utf8'));
  const before = contents();
  const { code, out } = await run('merge', stored, ...reporters);
  expect([code, files.length, contents()]).toEqual([1, 4, before]);
  const [, shrunk] = / (\S+\.shrunk\S+)/.exec(out)!;
  expect(files).not.toContain(shrunk);
  expect((await run('replay', shrunk!)).code).toBe(1);
});

ciTest('a folder that cannot be listed is an error, so that its files are kept', async () => {
  const stored = temporaryFolder();
  await run(...'fuzz --scenario calm --seeds 1..1 --servers 3 --results'.split(' '), stored);
  const [result] = findResults([stored]);
  expect((await run('merge', result)).code).toBe(0);
  // Permissions do not stop root, but a link to itself does.
  symlinkSync('.shrunk', join(dirname(result), '.shrunk'));
  const { code, err } = await run('merge', result);
  expect([code, err]).toEqual([2, expect.stringMatching(/E_USAGE[^]*\.shrunk/)]);
});

test('rerunning a finished shard runs its seeds again', async () => {
  const { code, out, err } = await part(3);
  expect(err).toContain('again from its first seed');
  expect(out).toContain('seeds 21..30 (shard 3 of 3): 10 runs');
  expect(code).toBe(1);
});

ciTest('a stored failure that does not reproduce is a divergence (exit code 4)', async () => {
  const other = temporaryFolder();
  await run(...'fuzz --scenario calm --seeds 1..1 --servers 3 --results'.split(' '), other);
  const failure = { seed: '1', property: 'Vote Once', kind: 'local' };
  const failures = [{ ...failure, hash: '0'.repeat(16), signature: '0'.repeat(16) }];
  edit(findResults([other])[0]!, ['done', 'failures'], failures);
  const { code, err } = await run('merge', other);
  expect([code, err]).toEqual([4, expect.stringMatching(/E_DIVERGED.*seed 1 \(pass\)/)]);
});
