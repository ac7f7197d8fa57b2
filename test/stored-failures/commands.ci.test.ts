/** No command passes beside a stored failure that is not repaired. */
import { rmSync, cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { loadExport } from '../edited-peers.ts';
import { firstAlarm, foundAlarm } from '../first-alarm.ts';
import { SWITCHED_RAFT, Team } from './team.ts';
import { parseJournal, printJournal } from '../../campaign/journal/file.ts';
import { fuzzKind } from '../../campaign/kinds/fuzz/definition.ts';
import { packageVersion } from '../../lib/node/package-version.ts';
import { foundSeed } from '../found-seed.ts';
import { runProgramAlone } from '../program.ts';

const ending = (code, text = '') => ({ code, out: expect.stringContaining(text) });
const silentPass = () => ({ code: 0, out: expect.not.stringContaining('Warning') });

const make = loadExport([SWITCHED_RAFT], 'make', []);

/** The run of this seed reaches the endless loop, which throws here instead. */
function seedThatHangs() {
  const peer = loadExport([SWITCHED_RAFT], 'make', [['for (;;);', "throw new Error('spins');"]])(
    'spins',
  );
  return foundAlarm('a hang', 5_000, peer).seed;
}

/** After the edit `noop`, the seed passes although the bug is still there. */
function seedOfOldReply() {
  const [before, after] = [make('oldReplyFits'), make('oldReplyFits noop')];
  const shows = (seed) =>
    firstAlarm(before, 1, seed) !== null && firstAlarm(after, 1, seed) === null;
  return foundSeed('a failure that only its shrunk run shows', 20_000, shows);
}

/** The commands run in this process, so a journal needs another owner that has ended. */
const ENDED = { pid: process.pid, started: '0' };

/** Leaves a result as a kill during its reports would. */
function reopen(team, isWanted, folder = 'campaigns') {
  for (const name of readdirSync(join(team.cwd, folder)).filter((it) => it.endsWith('.journal'))) {
    const journal = JSON.parse(team.read(`${folder}/${name}`));
    if (isWanted(journal))
      team.write(
        `${folder}/${name}`,
        JSON.stringify({ ...journal, owner: ENDED, isReporting: true }),
      );
  }
}

test('a nightly campaign remembers a hang until its seed ends, and still runs new seeds', async () => {
  const team = new Team('spins', runProgramAlone);
  const night = (more) => team.run(`fuzz --since campaigns --patience 3s ${more}`);
  const first = await night(`--seeds ${seedThatHangs()}.. --time 60s`);
  const [seed] = /adaptive-5:\d+/.exec(first.out);
  expect(first.code).toBe(5);
  reopen(team, () => true);
  const resumed = await team.run('fuzz --resume --failures campaigns');
  expect(resumed).toMatchObject(ending(5, /^.*?did not end/.exec(first.out)[0]));
  const second = await night(
    '--scenario chaos --time 100ms --reporter console --reporter json=r.json',
  );
  expect(JSON.parse(team.read('r.json')).problems[0]).toMatch(
    new RegExp(`^seed ${seed} of an earlier campaign`),
  );
  expect(second).toMatchObject(ending(5, `seed ${seed} of an earlier campaign`));
  expect(second.out).toContain('seeds 1..');
  expect(await team.run('trends campaigns --json t.json --html t.html')).toMatchObject(
    ending(0, `${seed} hung`),
  );
  expect(team.read('t.html')).toContain(`${seed} hung`);
  expect(JSON.parse(team.read('t.json'))).toMatchObject({
    formatVersion: 3,
    trends: [{}, { hangs: [{ seed: seed.split(':')[1] }] }],
  });
  team.edit('');
  expect(await night('--time 100ms')).toMatchObject(silentPass());
});

test('a failure that only its shrunk run shows is seen by --since, its --resume, and --last-failed in a clone', async () => {
  const [team, clone] = [new Team('oldReplyFits'), new Team('oldReplyFits noop')];
  const seed = seedOfOldReply();
  await team.run(`fuzz --since campaigns --seeds ${seed}.. --max-failures 1`);
  cpSync(join(team.cwd, 'campaigns'), join(clone.cwd, 'failures'), { recursive: true });
  team.edit('oldReplyFits noop');
  const night = 'fuzz --since campaigns --time 100ms --no-shrink';
  const unfixed = ending(1, `adaptive-5:${seed} in an earlier campaign`);
  expect(await team.run(night)).toMatchObject(unfixed);
  reopen(team, ({ done }) => done.failures.length === 0);
  expect(await team.run('fuzz --resume --failures campaigns --no-shrink')).toMatchObject(unfixed);
  await team.run(`${night} --shard 1/1 --results out`);
  expect(await team.run('merge out --no-shrink --reporter junit')).toMatchObject(unfixed);
  for (const name of readdirSync(join(team.cwd, 'out')))
    if (name.endsWith('.json')) rmSync(join(team.cwd, 'out', name));
  const carried = ending(1, `adaptive-5:${seed} of an earlier campaign still violates`);
  reopen(team, () => true, 'out');
  expect(await team.run('fuzz --resume --failures out --reporter junit')).toMatchObject(carried);
  team.edit('noop');
  expect((await team.run(night)).code).toBe(0);

  const last = 'fuzz --last-failed --runs 4 --no-shrink';
  expect(await clone.run(`${last} --servers 3`)).toMatchObject(ending(0, '--servers excludes'));
  for (const folder of ['.', 'sub'])
    expect(await clone.run(last, folder)).toMatchObject(ending(1, 'Last failure still fails'));
  clone.edit('noop');
  expect(await clone.run(last)).toMatchObject(ending(0, 'Last failure gone'));
  expect(await clone.run(last)).toMatchObject(ending(0, 'No failure of this peer is left'));
  clone.edit('oldReplyFits noop');
  expect((await clone.run(last)).code).toBe(1);
});

test('regressions are found from a subfolder, and merge refuses one that the campaign started without', async () => {
  const team = new Team('oldReplyFits noop');
  await team.run('fuzz --runs 4 --shard 1/1', 'sub');
  team.add('old-reply.json', 'scenarios/regressions');
  expect(await team.run('fuzz --runs 4 --no-shrink', 'sub')).toMatchObject(
    ending(1, 'regression old-reply'),
  );
  expect(await team.run('merge results', 'sub')).toMatchObject({
    code: 2,
    err: expect.stringContaining('the regressions that the campaign started with'),
  });
});

test('bisect searches after a run that has drifted', async () => {
  const team = new Team('noop betterLog');
  team.add('vote-cleared.json');
  expect(await team.run('bisect vote-cleared.json')).toMatchObject(
    ending(125, 'other runs still violate Vote Once'),
  );
  team.edit('noop');
  expect(await team.run('bisect vote-cleared.json')).toMatchObject(
    ending(0, 'warning: its run departs'),
  );
});

test('a known bug of the same check does not make a regression stale', async () => {
  const team = new Team('betterLog');
  await team.run('fuzz --runs 80 --max-failures 1000 --no-shrink --reporter json=baseline.json');
  // The baseline has not seen this way to violate its check.
  team.edit('betterLog voteCleared');
  team.add('vote-cleared.json', 'failures');
  expect(
    await team.run('fuzz --runs 8 --known ../baseline.json --last-failed', 'sub'),
  ).toMatchObject(ending(0, 'the baseline tolerates'));
  team.edit('betterLog');
  rmSync(join(team.cwd, 'failures/vote-cleared.json'));
  team.add('two-votes.json', 'scenarios/regressions');
  for (const known of ['baseline.json', 'failures'])
    expect(await team.run(`fuzz --runs 8 --known ${known}`)).toMatchObject(
      ending(0, '1 regression'),
    );
  expect(await team.run('replay scenarios/regressions/two-votes.json')).toMatchObject(
    ending(6, 'other runs still'),
  );
  team.edit('betterLog doubleVote');
  expect(await team.run('fuzz --runs 1 --no-shrink --known baseline.json')).toMatchObject(
    ending(1, 'regression two-votes'),
  );
});

test('saving a regression again accepts only its current drift', async () => {
  const team = new Team('noop');
  const [path, testPath] = ['json', 'test.ts'].map((it) => `scenarios/regressions/old.${it}`);
  team.add('vote-cleared.json');
  await team.run('save vote-cleared.json --as old --force');
  expect(await team.run(`replay ${path}`)).toMatchObject(ending(0, 'may be stale'));
  const before = JSON.parse(team.read(path));
  team.write(testPath, 'edited');
  await team.run(`save ../${path} --as old --force`, 'sub');
  expect(JSON.parse(team.read(path))).toEqual({ ...before, acknowledgedDrift: expect.any(String) });
  expect(team.read(testPath)).toBe('edited');
  team.edit('noop timeout');
  expect(await team.run('fuzz --runs 4')).toMatchObject(silentPass());
  team.edit('noop field');
  expect(await team.run(`replay ${path}`)).toMatchObject(ending(0, 'may be stale'));
  team.edit('voteCleared');
  expect((await team.run(`replay ${path}`)).code).toBe(1);
});

const VOUCHED = ending(0, 'only if --peer names the peer that failed');
const RECORDED = { fallbackScenario: 'portfolio' };

test.each([
  [packageVersion(), RECORDED, 'replay a/run.json --peer peer.mjs', VOUCHED],
  ['0.12.0', RECORDED, 'replay a/run.json --peer peer.mjs', ending(6, 'cannot be compared')],
  [packageVersion(), RECORDED, 'replay a/run.json', ending(6)],
  [packageVersion(), {}, 'replay a/run.json --peer peer.mjs', ending(6)],
  [
    '0.12.0',
    {},
    'fuzz --runs 4 --regressions a',
    ending(0, 'no command is known to have repeated'),
  ],
])('a repaired file of a test from %s with %j: %s', async (version, more, command, expected) => {
  const team = new Team('');
  const file = JSON.parse(readFileSync('test/stored-failures/two-votes.json', 'utf8'));
  const [engine, peer] = [
    { ...file.engine, version },
    { name: 'my-raft', file: 'FILE' },
  ];
  team.write('a/run.json', JSON.stringify({ ...file, engine, peer, ...more }));
  expect(await team.run(command)).toMatchObject(expected);
});

test('a result that was killed during its reports, or before its first seed, blocks no later command', async () => {
  const team = new Team('doubleVote');
  const shard = 'fuzz --runs 8 --shard 1/1 --results out --no-shrink';
  await team.run(shard);
  const named = (end) => readdirSync(join(team.cwd, 'out')).find((it) => it.endsWith(end));
  const journal = parseJournal(team.read(`out/${named('.journal')}`), 'out', fuzzKind);
  const empty = { ...journal, owner: ENDED, ended: false, state: fuzzKind.emptyState };
  team.write('early/a.journal', printJournal(fuzzKind, empty));
  reopen(team, () => true, 'out');
  expect((await team.run(`save out/${named('.json')} --as bug`)).code).toBe(0);
  expect((await team.run(shard)).code).toBe(1);
  expect(await team.run('merge out early --no-shrink')).toMatchObject({
    code: 1,
    err: expect.stringContaining('a.journal is skipped'),
  });
});

test('shards of crash points merge whether or not their file has a `fallbackScenario`', async () => {
  const team = new Team('');
  const file = JSON.parse(readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8'));
  for (const [at, fallbackScenario] of [undefined, 'portfolio'].entries()) {
    team.write(
      'a.json',
      JSON.stringify({
        ...file,
        formatVersion: 10,
        fallbackScenario,
      }),
    );
    await team.run(`crash-points a.json --no-config --limit 2 --shard ${at + 1}/2 --results out`);
  }
  expect(await team.run('merge out --no-config')).toMatchObject(ending(1, '2 tried'));
});
