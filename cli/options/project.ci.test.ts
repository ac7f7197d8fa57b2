/** A configuration with every field gives the same results however a campaign is divided. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from '@jest/globals';
import { edit } from '../../test/journals.ts';
import { isJournalWithSeeds } from '../../test/kill.ts';
import { ended, startProgram } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const cwd = temporaryFolder();

const config = (invariants: string) => `
  import { existsSync, writeFileSync } from 'node:fs';
  import { defineConfig, invariant, modernRaft, scenarioNamed } from 'raft-sim';
  const isSlow = existsSync('slow');
  const peer = {
    ...modernRaft, name: 'mine', rules: [], options: { ...modernRaft.options, knob: { default: 1 } },
    init(config, durable) {
      if (isSlow) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
      if (config.options.knob !== 2) throw new Error('the options were not applied');
      return modernRaft.init(config, durable);
    },
  };
  const holds = (name) => invariant({ name, kind: 'local', statement: '', source: '', breaches: {}, onElected: () => null });
  export default defineConfig({
    peer, options: { knob: 2 }, invariants: ${invariants}.map(holds),
    strategies: [{ ...scenarioNamed('chaos@macros'), name: 'my-strategy' }],
    scenarios: [{ ...scenarioNamed('chaos'), name: 'my-scenario' }],
    without: ['Vote Once'], with: ['Next Beyond Match'], failures: 'found', regressions: 'kept',
    reporters: ['console', { onEnd: (report) => writeFileSync('report.json', JSON.stringify(report)) }],
  });`;

const FUZZ = 'fuzz --scenario my-scenario --strategy my-strategy --servers 3';
const cli = (words: string) => runInFolder(words.split(' '), { cwd });
const journalsIn = (folder: string) =>
  readdirSync(join(cwd, folder)).filter((name) => name.endsWith('.journal'));

async function reportOf(words: string) {
  const { code, err } = await cli(words);
  expect([code, code === 0 ? '' : err]).toEqual([0, '']);
  const { peer, hash, seeds, catalogue, counts } = JSON.parse(
    readFileSync(join(cwd, 'report.json'), 'utf8'),
  );
  return { peer: peer.name, hash, seeds, catalogue, events: counts.events };
}

let whole: Awaited<ReturnType<typeof reportOf>>;

beforeAll(async () => {
  for (const folder of ['found', 'kept']) mkdirSync(join(cwd, folder));
  writeFileSync(join(cwd, 'raft-sim.config.ts'), config("['Mine']"));
  writeFileSync(join(cwd, 'more.ts'), config("['Mine', 'Another']"));
  writeFileSync(join(cwd, 'fewer.ts'), config('[]'));
  whole = await reportOf(`${FUZZ} --seeds 1..60 --jobs 2`);
});

test('every field takes effect in worker threads', () => {
  const status = Object.fromEntries(whole.catalogue.map((check) => [check.name, check.status]));
  expect(whole.peer).toBe('mine');
  expect(status).toMatchObject({
    Mine: 'evaluated',
    'Vote Once': 'disabled',
    'Next Beyond Match': 'evaluated',
  });
});

test('shards merge to the same report, also if one is run twice', async () => {
  for (const shard of [1, 2, 2])
    await reportOf(`${FUZZ} --seeds 1..60 --jobs 1 --shard ${shard}/2`);
  expect(await reportOf('merge results')).toEqual(whole);
  for (const [file, words] of [
    ['more.ts', 'not checked for "Another"'],
    ['fewer.ts', 'unknown invariant "Mine"'],
  ]) {
    expect(await cli(`merge results --config ${file}`)).toMatchObject({
      code: 4,
      err: expect.stringContaining(words!),
    });
  }
});

test('an interrupted campaign resumes to the same report', async () => {
  // The journal holds no seed in the first two seconds.
  writeFileSync(join(cwd, 'slow'), '');
  const child = startProgram(`${FUZZ} --seeds 1..60 --jobs 1`.split(' '), { cwd });
  const end = ended(child);
  const hasSeeds = () =>
    journalsIn('found').some((name) => isJournalWithSeeds(join(cwd, 'found', name)));
  while (!hasSeeds() && child.exitCode === null) await sleep(2);
  child.kill('SIGINT');
  await end;
  expect(hasSeeds()).toBe(true);
  rmSync(join(cwd, 'slow'));
  expect(await reportOf('fuzz --resume --jobs 1')).toEqual(whole);
});

test('--since continues, and reports a result that it cannot read', async () => {
  const since = `${FUZZ} --since history --time 1s --jobs 1`;
  const first = await reportOf(since);
  expect(Number((await reportOf(since)).seeds.first)).toBe(Number(first.seeds.last) + 1);
  for (const name of journalsIn('history'))
    edit(join(cwd, 'history', name), ['done', 'totals', 'judged'], 'x');
  const { err } = await cli(since);
  expect(err).toMatch(/no result can be read.*at done\.totals\.judged/s);
});

test('the module of --peer sees the scenarios of the configuration as it loads', async () => {
  const text =
    "import { scenarioNamed } from 'raft-sim'; export default { ...scenarioNamed('my-scenario').peer, name: 'other', options: { knob: { default: 1 } } };";
  writeFileSync(join(cwd, 'other.ts'), text);
  const { code, err } = await cli('replay 1 --scenario calm --servers 1 --peer other.ts');
  expect([code, err]).toEqual([0, '']);
});
