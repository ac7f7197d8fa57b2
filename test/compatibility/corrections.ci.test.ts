/** What 0.14.0 stored of a false alarm that has a row in corrections.ts, and no rule. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, jest, test } from '@jest/globals';
import { edit } from '../journals.ts';
import { PACKAGE, runProgramAlone } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

jest.setTimeout(120_000);

const FUZZ = 'fuzz --scenario adaptive-5 --jobs 1 --no-shrink --max-failures 100 --peer peer.js';
const ALARM = 'monotone-match-6ed6defa4b94df06.json';
const WARNING = 'a false alarm of Monotone Match was corrected';
let cwd;

beforeEach(() => {
  cwd = writeFiles(temporaryFolder(), { 'package.json': { type: 'module' } });
  cpSync('test/compatibility/stored/01fc6386/projects/rejoin', cwd, { recursive: true });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
});

async function cli(words) {
  const { code, out, err } = await runProgramAlone(words.split(' '), { cwd });
  return { code, out, isWarned: (out + err).replaceAll(/\s+/g, ' ').includes(WARNING), err };
}

async function reportOf(words) {
  const { out, ...ended } = await cli(`${words} --reporter json`);
  const { counts, failures, ...rest } = JSON.parse(out);
  const { runs, violations, recovered } = counts;
  const found = failures.map(({ property, seed }) => `${property} ${seed}`);
  return { ...rest, ...ended, runs, violations, recovered, found };
}

const read = (path) => JSON.parse(readFileSync(path, 'utf8'));

function journalsIn(folder) {
  const names = readdirSync(join(cwd, folder)).filter((name) => name.endsWith('.journal'));
  return names.map((name) => join(cwd, folder, name));
}

/** Makes the failures of a journal those of a known file. */
function makeKnown(path) {
  const { failing, totals } = read(path).done;
  const signature = failing[0].identity;
  edit(path, ['request', 'known'], [{ name: ALARM, property: 'Monotone Match', signature }]);
  edit(path, ['done', 'knownRuns'], { [signature]: totals.violations });
  edit(path, ['done', 'failures'], []);
  edit(path, ['done', 'furtherFailures'], 0);
}

test('its shards merge, with the outcomes that their seeds have now', async () => {
  const { recovered, catalogue } = await reportOf(`${FUZZ} --seeds 31..34`);
  expect(catalogue.find(({ name }) => name === 'Monotone Match').status).toBe('not applicable');
  const passed = { code: 0, isWarned: true, runs: 4, violations: 0, recovered };
  expect(await reportOf('merge results --peer peer.js')).toMatchObject(passed);
  await cli(`${FUZZ} --seeds 31..34 --shard 2/2 --results results`);
  expect(await reportOf('merge results --peer peer.js')).toMatchObject(passed);
});

test('a shard that knows it is replaced by the same command, which skips its file', async () => {
  const rerun = `${FUZZ} --seeds 31..34 --shard 2/2 --results knowing --known results/${ALARM}`;
  for (const _ of [1, 2]) expect(await cli(rerun)).toMatchObject({ code: 0, isWarned: true });
  expect(journalsIn('knowing')).toHaveLength(2);
  expect(await reportOf('merge knowing --peer peer.js')).toMatchObject({ code: 0, violations: 0 });
});

test('--with still runs the check', async () => {
  const words = [...`${FUZZ} --seeds 32 --with`.split(' '), 'Monotone Match'];
  expect(await runProgramAlone(words, { cwd })).toMatchObject({ code: 1 });
  const knowing = [...words, '--seeds', '31..34', '--known', `results/${ALARM}`];
  expect(await runProgramAlone(knowing, { cwd })).toMatchObject({ code: 0 });
});

test('a known file that was found without the check belongs to the same campaign', async () => {
  const without = [
    ...FUZZ.replace('peer.js', 'truncating.js').split(' '),
    '--without',
    'Monotone Match',
  ];
  const fuzz = (words) => runProgramAlone([...without, ...words.split(' ')], { cwd });
  await fuzz('--seeds 32 --failures known');
  const file = readdirSync(join(cwd, 'known')).find((name) => name.endsWith('.json'));
  edit(join(cwd, 'known', file), ['engine', 'version'], '0.14.0');
  await fuzz('--seeds 32 --known known --shard 1/1 --results own');
  const { known, formerKnown } = read(journalsIn('own')[0]).request;
  expect({ known, formerKnown }).toMatchObject({ known: [{ name: file }], formerKnown: undefined });
});

test.each([
  ['reported', () => undefined],
  ['known', makeKnown],
])('a true violation after a %s false alarm is reported as new', async (_, change) => {
  change(journalsIn('truncating')[0]);
  expect(await reportOf('merge truncating --peer truncating.js --no-shrink')).toMatchObject({
    code: 1,
    isWarned: true,
    violations: 1,
    found: ['Committed Never Truncated 32'],
  });
});

test('a baseline of the false alarm does not hide that violation', async () => {
  const fuzz = FUZZ.replace('peer.js', 'truncating.js');
  expect(await reportOf(`${fuzz} --seeds 32 --known truncating.report.json`)).toMatchObject({
    code: 1,
    found: ['Committed Never Truncated 32'],
  });
});

test.each([
  ['the false alarm', null, 6],
  ['its time', 1, 0],
])('a result that %s has ended before its last seed merges with %j', async (_, timeMs, code) => {
  const [path] = journalsIn('interrupted');
  edit(path, ['ended'], true);
  edit(path, ['request', 'timeMs'], timeMs);
  expect(await reportOf('merge interrupted --peer peer.js')).toMatchObject({ code, violations: 0 });
});

test.each([
  ['', () => undefined],
  [` --known results/${ALARM}`, makeKnown],
])('its journal resumes%s', async (known, change) => {
  const [path] = journalsIn('interrupted');
  edit(path, ['request', 'lastSeed'], '38');
  change(path);
  const resumed = await reportOf(`fuzz --resume --failures interrupted --peer peer.js${known}`);
  expect(resumed).toMatchObject({ code: 0, isWarned: true, runs: 8, violations: 0 });
});

test('a journal resumes with the true violation that follows it', async () => {
  const [path] = journalsIn('truncating');
  edit(path, ['ended'], false);
  edit(path, ['owner'], { pid: 2 ** 31, started: '' });
  expect(await reportOf(`fuzz --resume ${path} --peer truncating.js --no-shrink`)).toMatchObject({
    code: 1,
    found: ['Committed Never Truncated 32'],
  });
  const merged = await reportOf('merge truncating --peer truncating.js --no-shrink');
  expect(merged).toMatchObject({ code: 1, isWarned: false, violations: 1 });
});

test('--since continues after it, and trends no longer counts it as present', async () => {
  const { code, err } = await cli(`${FUZZ} --since results --time 1ms`);
  // On a busy machine no run may finish in that time, which gives exit code 5.
  expect([0, 5]).toContain(code);
  expect(err).toContain('starting from seed 35');
  await cli(`${FUZZ} --seeds 100..101 --results results`);
  expect((await cli('trends results')).out).toContain('Monotone Match (local): not seen since');
});

test('its file passes with a warning, also as a regression', async () => {
  const passed = { code: 0, isWarned: true };
  expect(await cli(`replay results/${ALARM} --peer peer.js`)).toMatchObject(passed);
  cpSync(join(cwd, 'results', ALARM), join(cwd, 'saved', ALARM));
  expect(await cli(`${FUZZ} --seeds 31..34 --regressions saved`)).toMatchObject(passed);
});

test('a passing shard of crash points is kept, and the others are missed', async () => {
  const search = 'crash-points adaptive-5:1 --peer peer.js --limit 4 --decisions 30 --jobs 1';
  for (const index of [1, 2]) {
    await cli(`${search} --shard ${index}/2 --results points/${index}`);
    edit(journalsIn(`points/${index}`)[0], ['engine', 'version'], '0.14.0');
  }
  expect(await cli('merge points/1 --peer peer.js')).toMatchObject({ code: 6, isWarned: false });
  expect(await cli('merge points --peer peer.js')).toMatchObject({ code: 0, isWarned: false });
});

test.each([
  [
    'has failed',
    { failed: 1, found: [{ point: 0, signature: '0123456789abcdef' }] },
    ' --decisions 30',
  ],
  ['was cut short', {}, ''],
])('a search of crash points that %s is done again', async (_, done, bound) => {
  const search = `crash-points adaptive-5:32 --peer peer.js --limit 4${bound}`;
  await cli(`${search} --shard 1/1 --results points`);
  const [path] = journalsIn('points');
  edit(path, ['engine', 'version'], '0.14.0');
  for (const [field, value] of Object.entries(done)) edit(path, ['done', field], value);
  expect(await cli('merge points --peer peer.js')).toMatchObject({ code: 0, isWarned: true });
});
