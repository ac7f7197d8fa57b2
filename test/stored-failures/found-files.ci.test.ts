/** A file that a campaign has only found obeys that campaign, and is never skipped in silence. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { Team } from './team.ts';

const ending = (code, text) => ({ code, out: expect.stringContaining(text) });
const FEW = 'fuzz --runs 2 --servers 3 --no-shrink';
const LAST = `${FEW} --last-failed`;
const OPTIONAL = '--with Next_Beyond_Match';

/** This peer is correct, but violates an optional check once it leads. */
const UNTIDY = `import { make } from './raft.mjs';
  const peer = make('');
  export default { ...peer, view(state) {
    const view = peer.view(state);
    return { ...view, progress: view.progress && view.progress.map((it) => it && { ...it, nextIndex: it.matchIndex }) };
  } };`;

test('a recorded failure keeps its optional check, and a leftover file does not', async () => {
  const team = new Team('');
  team.write('peer.mjs', UNTIDY);
  await team.run(`${FEW} ${OPTIONAL}`);
  const failing = ending(1, 'still fails: Next Beyond Match');
  expect(await team.run(LAST)).toMatchObject(failing);
  await team.run(FEW);
  const skipped = ending(0, '.json: this campaign does not enable the check Next Beyond Match');
  for (const folder of ['.', '.', 'sub'])
    expect(await team.run(LAST, folder)).toMatchObject(skipped);
  expect(await team.run(`${LAST} ${OPTIONAL}`)).toMatchObject(failing);
});

test('the found file of another violation loses the optional check too', async () => {
  const [team, clone] = [new Team('doubleVote'), new Team('')];
  await team.run(`fuzz --servers 3 --no-shrink ${OPTIONAL}`);
  cpSync(join(team.cwd, 'failures'), join(clone.cwd, 'failures'), { recursive: true });
  clone.write('peer.mjs', UNTIDY);
  expect(await clone.run(LAST)).toMatchObject(ending(0, 'Last failure gone: Vote Once'));
});

const file = JSON.parse(readFileSync('test/stored-failures/old-reply.json', 'utf8'));
const OF_FIRST = JSON.stringify({
  ...file,
  peer: { ...file.peer, name: 'first', file: 'peer.mjs' },
});

test('two peers in files of one name stay apart', async () => {
  const team = new Team('oldReplyFits noop');
  const named = (name, edits = 'oldReplyFits noop') =>
    `import { make } from '../raft.mjs'; export default { ...make('${edits}'), name: '${name}' };`;
  for (const folder of ['failures', 'scenarios/regressions'])
    team.write(`${folder}/a.json`, OF_FIRST);
  team.write('sub/peer.mjs', named('second', 'noop'));
  team.write('sub/copy.mjs', named('first'));
  const inSub = (peer, more = '') =>
    team.run(`fuzz --runs 2 --no-shrink --peer ${peer}${more}`, 'sub');

  const apart = await inSub('peer.mjs', ' --last-failed');
  expect(apart).toMatchObject(ending(0, 'a.json: this campaign does not test the peer first'));
  expect(apart.out).toContain('1 regression of first (peer.mjs), which this campaign does not');
  // The first has the module of the file, and the second its name.
  for (const peer of ['../peer.mjs', 'copy.mjs']) {
    expect(await inSub(peer)).toMatchObject(ending(1, 'regression a'));
    expect(await inSub(peer, ' --last-failed')).toMatchObject(
      ending(1, 'Last failure still fails'),
    );
  }
  // The regression may also have been saved from the subfolder, before that peer was renamed.
  team.write('sub/peer.mjs', named('second'));
  // It counts even if the bug now violates another check.
  team.write('scenarios/regressions/a.json', OF_FIRST.replace(file.expect.property, 'Vote Once'));
  expect(await inSub('peer.mjs')).toMatchObject(ending(1, 'regression a'));
});

test('a regression that was saved from another directory keeps its module', async () => {
  const team = new Team('oldReplyFits noop');
  team.write('sub/raft-sim.config.ts', 'export default {};');
  team.write('sub/scenarios/regressions/a.json', OF_FIRST);
  const command = 'fuzz --runs 2 --no-shrink --config sub/raft-sim.config.ts --peer peer.mjs';
  expect(await team.run(command)).toMatchObject(ending(1, 'regression a'));
});
