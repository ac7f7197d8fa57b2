/** A user learns which violations only the rule Uncorrected Checks causes, and can leave the rule behind. */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { edit } from '../../../test/journals.ts';
import { runProgramAlone } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { writeFiles } from '../../../test/write-files.ts';

jest.setTimeout(120_000);

const RULE = 'Uncorrected Checks';
const MAY_HIDE = `may have been found with the rule ${RULE}`;
const INSTALL = "server.effects.push({ type: 'applySnapshot', snapshot });";
/** This Raft counts an installed snapshot as applied, which the rule forbids in seed 451. */
const CORRECT =
  `${readFileSync('tools/mutants/second/raft.ts', 'utf8')}export default second;\n`.replace(
    INSTALL,
    '$& server.state.lastApplied = snapshot.index;',
  );
/** The compaction of this one lowers its applied index in seed 7. */
const BUGGY = CORRECT.replace(
  /^ {2}writeSnapshot\(server, \{ index, term.*/m,
  '$& state.lastApplied = index;',
);
const FUZZ = 'fuzz --scenario adaptive-5 --jobs 1 --no-shrink';
const cwd = writeFiles(temporaryFolder(), { 'correct.ts': CORRECT, 'buggy.ts': BUGGY });

/** `RULE` in `words` stands for the rule's name. */
async function cli(words) {
  const args = words.split(' ').map((word) => (word === 'RULE' ? RULE : word));
  const { code, out, err } = await runProgramAlone(args, { cwd });
  const text = (out + err).replaceAll(/\s+/g, ' ');
  const isWarned = text.includes(`enable the rule ${RULE}`);
  return { code, text, isWarned, isNoted: text.includes(`Only the rule ${RULE}`) };
}

const fileIn = (folder, ending) =>
  join(
    cwd,
    folder,
    readdirSync(join(cwd, folder)).find((name) => name.endsWith(ending)),
  );

/** Stores the failure of `seed` as a file with the rule, and as one of 0.13.0. */
async function store(name, peer, seed) {
  await cli(`${FUZZ} --peer ${peer} --seeds ${seed} --with RULE --failures ${name}`);
  for (const copy of [`${name}.json`, `old-${name}.json`])
    cpSync(fileIn(name, '.json'), join(cwd, copy));
  edit(join(cwd, `old-${name}.json`), ['engine', 'version'], '0.13.0');
  edit(join(cwd, `old-${name}.json`), ['config', 'with'], undefined);
}

beforeAll(() => Promise.all([store('alarm', 'correct.ts', 451), store('bug', 'buggy.ts', 7)]));

test('a report names the rule only for its false alarm', async () => {
  expect(await cli('replay alarm.json --peer correct.ts')).toMatchObject({
    code: 1,
    isNoted: true,
  });
  expect(await cli('replay bug.json --peer buggy.ts')).toMatchObject({ code: 1, isNoted: false });
});

test.each(['alarm.json', 'old-alarm.json'])('--without reaches the known file %s', async (file) => {
  const fuzz = `${FUZZ} --peer correct.ts --seeds 450..451 --known ${file}`;
  expect(await cli(fuzz)).toMatchObject({ code: 0, isWarned: true });
  expect(await cli(`${fuzz} --without RULE`)).toMatchObject({
    code: 0,
    isWarned: false,
    text: expect.stringContaining(`${file} no longer fails, but a false alarm`),
  });
});

test('--without finds the real bug that a known false alarm hides', async () => {
  await cli('shrink alarm.json --peer correct.ts -o small.json');
  const fuzz = `${FUZZ} --peer buggy.ts --seeds 6..7 --known small.json`;
  expect(await cli(fuzz)).toMatchObject({ code: 0, isWarned: true });
  expect(await cli(`${fuzz} --without RULE`)).toMatchObject({ code: 1, isNoted: false });
});

test('a known false alarm causes a warning even if no run has one, also in a merge', async () => {
  const fuzz = `${FUZZ} --peer correct.ts --seeds 1..4 --known old-alarm.json`;
  expect(await cli(`${fuzz} --shard 1/1 --results alarms`)).toMatchObject({ isWarned: true });
  expect(await cli('merge alarms --peer correct.ts')).toMatchObject({ code: 0, isWarned: true });
});

test('a known true bug causes none, unless an earlier release has counted its runs', async () => {
  const fuzz = `${FUZZ} --peer buggy.ts --seeds 6..7 --known old-bug.json`;
  expect(await cli(`${fuzz} --shard 1/1 --results bugs`)).toMatchObject({
    code: 0,
    isWarned: false,
  });
  expect(await cli('merge bugs --peer buggy.ts')).toMatchObject({ code: 0, isWarned: false });
  edit(fileIn('bugs', '.journal'), ['engine', 'version'], '0.14.0');
  expect(await cli('merge bugs --peer buggy.ts')).toMatchObject({ code: 0, isWarned: true });
});

test('a baseline that counts a false alarm causes a warning, and keeps the way out', async () => {
  const fuzz = `${FUZZ} --peer correct.ts --seeds 449..452 --max-failures 9`;
  await cli(`${fuzz} --known old-alarm.json --reporter json=baseline.json`);
  const record = expect.stringContaining(' Record ');
  expect(await cli(`${fuzz} --known baseline.json`)).toMatchObject({
    isWarned: true,
    text: record,
  });
  const without = await cli(`${fuzz} --known baseline.json --without RULE`);
  expect(without).toMatchObject({ code: 0, isWarned: false, text: record });
});

test('a baseline that may hide a real bug behind a false alarm says so, also with --without', async () => {
  await cli('shrink alarm.json --peer correct.ts -o small.json');
  const record = '--seeds 449..452 --max-failures 9 --known small.json --reporter json=hides.json';
  await cli(`${FUZZ} --peer correct.ts ${record}`);
  const fuzz = `${FUZZ} --peer buggy.ts --seeds 4..7 --known hides.json`;
  expect(await cli(fuzz)).toMatchObject({ code: 0, isWarned: true });
  expect((await cli(`${fuzz} --without RULE`)).text).toContain(MAY_HIDE);
});

describe('a shard of 0.14.0 that kept a known false alarm despite --without', () => {
  const fuzz = `${FUZZ} --peer buggy.ts --seeds 7..8 --without RULE --known kept.json --results`;

  /** The real bug has the identity of the false alarm, so its file gives the result that 0.14.0 wrote. */
  async function writeShard(folder) {
    await cli('shrink alarm.json --peer correct.ts -o small.json');
    cpSync(join(cwd, 'bug.json'), join(cwd, 'kept.json'));
    await cli(`${fuzz} ${folder} --shard 1/2`);
    cpSync(join(cwd, 'small.json'), join(cwd, 'kept.json'));
    const path = fileIn(folder, '.journal');
    edit(path, ['engine', 'version'], '0.14.0');
    return path;
  }

  test('merges with a new one, and warns', async () => {
    await writeShard('kept');
    await cli(`${fuzz} kept --shard 2/2`);
    const merged = await cli('merge kept --peer buggy.ts');
    expect(merged).toMatchObject({ code: 0, text: expect.stringContaining(MAY_HIDE) });
  });

  test('starts again if it was killed, and finds the real bug', async () => {
    const path = await writeShard('killed');
    edit(path, ['ended'], false);
    edit(path, ['owner'], { pid: 2 ** 31, started: '' });
    const again = await cli(`${fuzz} killed --shard 1/2`);
    expect(again).toMatchObject({ code: 1, text: expect.stringContaining('was a false alarm') });
  });
});

test('a merge of shards from before and after 0.14.0 warns of any failure', async () => {
  const fuzz = `${FUZZ} --peer buggy.ts --seeds 7..8 --max-failures 9 --shard`;
  await Promise.all([1, 2].map((index) => cli(`${fuzz} ${index}/2 --results mixed/${index}`)));
  edit(fileIn('mixed/2', '.journal'), ['engine', 'version'], '0.13.0');
  expect(await cli('merge mixed --peer buggy.ts --no-shrink')).toMatchObject({ isWarned: true });
});

test('--without continues the history and the trend of a campaign without it', async () => {
  const fuzz = `${FUZZ} --peer correct.ts`;
  await cli(`${fuzz} --seeds 1..2 --results nights`);
  const next = await cli(`${fuzz} --since nights --time 1ms --without RULE`);
  expect(next.text).toContain('starting from seed 3');
  await cli(`${fuzz} --seeds 100..101 --results nights --without RULE`);
  await cli('trends nights --json trends.json');
  expect(JSON.parse(readFileSync(join(cwd, 'trends.json'), 'utf8')).trends).toHaveLength(1);
});
