import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from '../../test/command-line.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { parseLabTests } from '../commands/lab/lab.ts';
import { parseDuration, parsePeerRange, parseSeedRange } from './parse.ts';
import { readStepTimeoutMs } from './setup.ts';

test.each([
  ['1-10', { first: 1n, last: 10n }],
  ['1,2,3', { first: 1n, last: 3n }],
  ['1 \u{2013} 10_000', { first: 1n, last: 10_000n }],
  ['5-', { first: 5n, last: undefined }],
  ['42, 1-3,2', { first: 1n, last: 42n, skipped: [{ first: 4n, last: 41n }] }],
])('--seeds %s', (text, seeds) => {
  expect(parseSeedRange(text)).toEqual(seeds);
});

test.each(['1,', '1,,2', '1,5..', '1,000', '1..2,500', '3-1', '1-2-3', ''])(
  '--seeds %j is rejected',
  (text) => {
    expect(errorOf(() => parseSeedRange(text)).message).toMatch(/^--seeds: found/);
  },
);

test.each([
  ['1h30m', 5_400_000],
  ['1.5H', 5_400_000],
  ['5min', 300_000],
  ['2 minutes 5 sec', 125_000],
  ['1m500ms', 60_500],
  ['2d', 172_800_000],
])('--time %s', (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
});

test.each(['1h30', '5 months', '-5s', 's', '', '0', '0.1ms', '1:30', '31d'])(
  '--time %j is rejected',
  (text) => {
    expect(errorOf(() => parseDuration(text)).message).toMatch(/^--time: found/);
  },
);

test('--patience may be zero', () => {
  expect(['0', '0s'].map((text) => readStepTimeoutMs(['--patience', text]))).toEqual([0, 0]);
});

test('--servers 3-5', () => {
  expect(parsePeerRange('3-5')).toEqual({ min: 3, max: 5 });
});

test('parts and tests of the lab may be in any case', () => {
  expect(parseLabTests(['2a', 'testbackup2b'])).toEqual(parseLabTests(['2A', 'TestBackup2B']));
});

const SCHEDULE = 'test/compatibility/stored/f7a05a6/shrunk.json';

test('-o - is stdout', async () => {
  const { out } = await run('export', 'trace', SCHEDULE, '-o', '-');
  expect([out, existsSync('-')]).toEqual([(await run('export', 'trace', SCHEDULE)).out, false]);
  expect((await run('coverage', '--json', '-', '--html', '-')).err).toContain('cannot both write');
});

ciTest('fuzz runs the seeds of a list and no others, also in shards', async () => {
  const folder = temporaryFolder();
  const fuzz = ['fuzz', '--strategy', 'uniform', '--servers', '3'];
  const report = async (...args: string[]): Promise<{ title: string; hash: string }> =>
    JSON.parse((await run(...args, '--reporter', 'json')).out) as never;
  const seeds = ['--seeds', '90,1-3,7,20-24'];
  const whole = await report(...fuzz, ...seeds);
  expect(whole.title).toContain('seeds 1..3,7,20..24,90: 10 runs');
  for (const shard of ['1/2', '2/2']) {
    await run(...fuzz, ...seeds, '--shard', shard, '--results', folder);
  }
  expect(await report('merge', folder)).toMatchObject({ title: whole.title, hash: whole.hash });
  // Digests of runs add up, so that of a list is the sum of those of its seeds.
  const digests: bigint[] = [];
  for (const list of ['3', '90', '3,90']) {
    const results = temporaryFolder();
    await run(...fuzz, '--seeds', list, '--results', results);
    const text = readFileSync(join(results, readdirSync(results)[0]!), 'utf8');
    digests.push(BigInt(`0x${/"digest":"(\w+)"/.exec(text)![1]}`));
  }
  expect(BigInt.asUintN(256, digests[0]! + digests[1]!)).toBe(digests[2]);
});

ciTest.each([
  [['lab', 'TestInitialElection2A'], 'seeds 2,9: 2 runs'],
  [['coverage', '--scenario', 'calm', '--servers', '1'], 'seeds 2,9: 2 runs'],
  [['ask', 'elected', '--scenario', 'calm', '--servers', '1'], 'Seeds      2, 9\n'],
])('%j takes a list of seeds', async (args, text) => {
  expect((await run(...args, '--seeds', '9,2')).out).toContain(text);
});
