import { utimesSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { recordPath } from '../../campaign/failures/last-campaign.ts';
import { currentSetup, useSetup } from '../../project/config/under-test.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { openNewestFailure } from './newest-failure.ts';
import { loadSetup } from './setup.ts';

const ROOT = process.cwd();
const [A, B, C] = ['a', 'b', 'c'].map((name) => `failures/${name}-0123abcd.json`);
let lines: string[];

beforeEach(() => {
  lines = [];
  jest.replaceProperty(process, 'env', { ...process.env, XDG_STATE_HOME: temporaryFolder() });
  process.chdir(temporaryFolder());
});

afterEach(async () => {
  process.chdir(ROOT);
  await useSetup();
});

const open = () => openNewestFailure({ err: (line) => lines.push(line) }, ['replay']);
const writeRecords = (files) => writeFiles(dirname(recordPath(scenarioNamed('chaos')!)!), files);

function writeAt(seconds: number, path: string): void {
  writeFiles('.', { [path]: {} });
  utimesSync(path, seconds, seconds);
}

/** Writes a failure now, and the record of a campaign that reported it at an earlier time. */
function reportAt(seconds: number, path: string, members = {}): void {
  writeFiles('.', { [path]: {} });
  const newest = { file: resolve(path), atMs: 1_000 * seconds };
  writeRecords({
    [`${seconds}.json`]: { version: 1, config: null, peer: null, failures: [], newest, ...members },
  });
}

test('without a record, the newest file is taken, and shrunk if possible', async () => {
  writeAt(1, A);
  writeAt(3, B);
  writeAt(2, C);
  for (const name of ['report', 'shard-1', 'a-0123abcd.shrunk'])
    writeAt(4, `failures/${name}.json`);
  expect([await open(), lines]).toEqual([B, [`raft-sim: using the newest failure: ${B}`]]);
  writeAt(5, A);
  expect(await open()).toBe('failures/a-0123abcd.shrunk.json');
  writeAt(6, 'failures/d-0123abcd.my-peer.json');
  expect(await open()).toBe('failures/d-0123abcd.my-peer.json');
});

test('a recorded failure has the time of its report, and may be anywhere', async () => {
  reportAt(1, A);
  reportAt(2, 'elsewhere.json');
  expect(await open()).toBe('elsewhere.json');
  writeAt(3, B);
  expect(await open()).toBe(B);
});

test.each([
  ['peer', 'my raft.ts', "--peer 'my raft.ts'"],
  ['config', 'other.config.ts', '--config other.config.ts'],
])(
  'the recorded %s is named and loaded, unless the command line has chosen',
  async (key, file, words) => {
    reportAt(2, B, { [key]: resolve(file) });
    await expect(open()).rejects.toMatchObject({ code: 'E_FILE', source: file });
    await loadSetup(['replay', '--no-config']);
    await open();
    // A failure of the chosen peer comes before any newer one.
    reportAt(1, A);
    await open();
    expect(lines).toEqual(
      [`${B} ${words}`, B, A].map((text) => `raft-sim: using the newest failure: ${text}`),
    );
  },
);

test('a record without a file gives no failure, and a damaged one is named', async () => {
  reportAt(1, 'other.json', { newest: null });
  reportAt(2, 'other.json', { newest: { file: resolve('deleted.json'), atMs: 1 } });
  writeRecords({ 'torn.json': '{', 'unfinished.tmp': '{' });
  await expect(open()).rejects.toMatchObject({
    code: 'E_USAGE',
    message: 'replay was given no run, and there is no failure in failures',
  });
  expect(lines).toEqual([expect.stringMatching(/skipping .*torn\.json: it is damaged/)]);
});

test('a directory with its own tests counts as a choice too', async () => {
  reportAt(1, A, { peer: resolve('other.ts') });
  await useSetup({ ...currentSetup(), ownTests: 'mine' });
  expect(await open()).toBe(A);
});
