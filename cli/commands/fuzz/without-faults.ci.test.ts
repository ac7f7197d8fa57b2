/** A class that fails without faults ends a search for one failure before its seeds. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { readHistory } from '../../../campaign/history/history.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { writeScaffold } from '../init/scaffold.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';
import { foundSeed } from '../../../test/found-seed.ts';

const FUZZ = 'fuzz --jobs 1 --servers 2 --seeds 1..2';
const SWALLOWED = 'TypeError: id is not a function (adapter.ts:10)';

let cwd, first, file;
const run = (words) => runInFolder(words.split(' '), { cwd });
const read = (name) => readFileSync(join(cwd, name), 'utf8');

beforeAll(async () => {
  cwd = temporaryFolder();
  writeScaffold('class', cwd);
  writeFileSync(
    join(cwd, 'adapter.ts'),
    read('adapter.ts').replace('rpc: call,', 'rpc: async () => id(),'),
  );
  const reporters = ['console', 'github', 'json=out.json', 'junit=out.xml'];
  first = await run(
    `${FUZZ} --max-failures 1 --shard 1/2 --results results --reporter ${reporters.join(' --reporter ')}`,
  );
  file = JSON.parse(read('out.json')).failures[0].file;
});

test('every reporter has the failure and the swallowed error', () => {
  expect(first.code).toBe(1);
  expect(first.out).toContain('(liveness) in a run without faults, 2 servers');
  const annotation = first.out.split('\n').find((line) => line.startsWith('::error'));
  for (const text of [annotation, read('out.json'), read('out.xml')])
    expect(text).toContain(SWALLOWED);
  expect(first.out).toContain(`Swallowed  ${SWALLOWED}`);
});

test('the stall is explained after its verdict', () => {
  expect(first.out).toMatch(
    /Swallowed[^]+Awaited[^]+History of the stall[^]+campaign raft\.ts:\d+/,
  );
});

test('the history replaces the last events, and only the title says that there were no faults', () => {
  expect(first.out).not.toMatch(/^ {2}(?:Events|No faults) /m);
  expect(JSON.parse(read('out.json')).failures[0].message).toContain('No faults: ');
});

test('nothing is searched or shrunk', () => {
  expect(JSON.parse(read('out.json'))).toMatchObject({
    verdict: 'failed',
    seeds: null,
    failures: [{ shrunk: null }],
  });
  expect(readdirSync(join(cwd, 'results'))).not.toContain('shrunk');
});

test('its result adds no seeds to a history', () => {
  expect(readHistory(join(cwd, 'results'))).toEqual({ results: [], unread: [] });
});

test('its file replays', async () => {
  expect(await run(`replay ${file}`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('Liveness After Heal'),
  });
});

test('merge reports it too', async () => {
  expect(await run('merge results')).toMatchObject({
    code: 1,
    out: expect.stringContaining(SWALLOWED),
  });
});

test('the seeds run if it is known', async () => {
  const { out } = await run(`${FUZZ} --seeds 1..1 --known ${file} --no-shrink --reporter json`);
  expect(JSON.parse(out).seeds.first).toBe('1');
});

test('a search for several failures reports it after its seeds, and records a baseline', async () => {
  const passes = async (low) => (await run(`replay adaptive-5:${low} --servers 2`)).code === 0;
  const seed = await foundSeed('no heal phase', 1_000, passes);
  const search = `fuzz --jobs 1 --servers 2 --seeds ${seed}..${seed}`;
  expect((await run(`${search} --max-failures 9 --reporter json=baseline.json`)).code).toBe(1);
  expect(JSON.parse(read('baseline.json'))).toMatchObject({
    seeds: { first: `${seed}` },
    failures: [{ property: 'Liveness After Heal', regression: 'without faults' }],
  });
  expect((await run(`${search} --known baseline.json`)).code).toBe(0);
});

test.each([
  [
    'never starts',
    'await raft.start();',
    '',
    /no leader[^]*Trial run +three servers sent no message/,
  ],
  [
    'passes its own id',
    'handle(from,',
    'handle(id,',
    /Note .* wrong answer from `show\(\)\.leader`/,
  ],
])('an adapter that %s is told what the trial run saw', async (_, old, edit, expected) => {
  cwd = temporaryFolder();
  writeScaffold('class', cwd);
  writeFileSync(join(cwd, 'adapter.ts'), read('adapter.ts').replace(old, edit));
  const { out } = await run('fuzz --jobs 1 --seeds 1');
  expect(out).toMatch(expected);
  expect(out).not.toContain('leader: null -> none');
});
