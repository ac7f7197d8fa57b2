/** No change of a peer's name or module hides its failing file, and the file of another peer raises no alarm. */
import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Team } from './team.ts';

const FEW = 'fuzz --runs 2 --no-shrink';
const FAILS = { code: 1, out: expect.stringContaining('regression a') };
const SKIPS = { code: 0, out: expect.stringContaining('1 regression of') };
const BUG = 'oldReplyFits noop';

const saved = JSON.parse(readFileSync('test/stored-failures/old-reply.json', 'utf8'));
const moduleOf = (name, edits, more = '') =>
  `import { make } from './raft.mjs'; export default { ...make('${edits}'), name: '${name}', ${more} };`;

/** A project whose configuration has the peer `now`, with a file of the peer `then` in the module `file`. */
function project(edits, file, { config = {}, folder = 'scenarios/regressions' } = {}) {
  const team = new Team('');
  team.write('peer.mjs', moduleOf('now', edits));
  const peer = { ...saved.peer, name: 'then', file };
  team.write(
    `${folder}/a.json`,
    JSON.stringify({ ...saved, peer, config: { ...saved.config, ...config } }),
  );
  return team;
}

describe('a failing regression of a renamed peer counts', () => {
  test('if its module is gone, also in a shard and in its merge', async () => {
    const team = project(BUG, 'src/old.mjs');
    expect(await team.run(`${FEW} --shard 1/1`)).toMatchObject(FAILS);
    expect(await team.run('merge results --no-shrink')).toMatchObject(FAILS);
  });

  test('if another module has taken its place, and the peer has lost an option and gained a message', async () => {
    const team = project(`${BUG} prevote`, 'old.mjs', { config: { options: { gone: 1 } } });
    team.write('old.mjs', "export { default } from './peer.mjs';");
    const { code, out } = await team.run(`${FEW} --scenario chaos`);
    expect(out).toContain('regression a');
    expect(code).not.toBe(0);
  });

  test('outside the project, where no configuration is found', async () => {
    const [team, outside] = [project(BUG, 'raft-sim.config.ts'), new Team('')];
    team.write('sub/peer.mjs', "export { default } from '../peer.mjs';");
    const command = `${FEW} --no-config --peer ${join(team.cwd, 'sub/peer.mjs')}`;
    expect(await outside.run(command)).toMatchObject(FAILS);
  });
});

test.each([
  ['raft-sim.config.ts', ' --peer ./peer.mjs'],
  ['peer.mjs', ''],
])('a passing regression of %s stays with the renamed peer', async (file, option) => {
  const { out } = await project('noop', file).run(FEW + option);
  expect(out).toMatch(/Peer .*, 1 regression\b/);
});

test('a stored failure of a renamed and moved peer is retried', async () => {
  const team = project(BUG, 'src/old.mjs', { folder: 'failures' });
  expect(await team.run(`${FEW} --last-failed`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('Last failure still fails'),
  });
});

describe('the regression of another peer raises no alarm', () => {
  /** This view is correct, but violates the optional check Next Beyond Match. */
  const UNTIDY = `view(state) {
    const view = make('').view(state);
    return { ...view, progress: view.progress && view.progress.map((it) => it && { ...it, nextIndex: it.matchIndex }) };
  }`;

  test('with its optional check, which only counts once its module is gone', async () => {
    const team = project('', 'other.mjs', { config: { with: ['Next Beyond Match'] } });
    team.write('peer.mjs', moduleOf('now', 'noop', UNTIDY));
    team.write('other.mjs', moduleOf('then', ''));
    expect(await team.run(FEW)).toMatchObject(SKIPS);
    renameSync(join(team.cwd, 'other.mjs'), join(team.cwd, 'unused.mjs'));
    expect(await team.run(FEW)).toMatchObject(FAILS);
  });

  test('if this peer imports that one, and has other messages', async () => {
    const team = project('', 'other.mjs');
    team.write('other.mjs', moduleOf('then', ''));
    team.write(
      'peer.mjs',
      `import other from './other.mjs'; globalThis.other = other; ${moduleOf('now', 'rename')}`,
    );
    expect(await team.run(FEW)).toMatchObject(SKIPS);
  });

  test('if this peer refuses its cluster', async () => {
    const team = project('', 'gone.mjs');
    const refuses = `init(config, durable) { if (config.peers.length > 3) throw new Error('too many'); return make('').init(config, durable); }`;
    team.write('peer.mjs', moduleOf('now', '', refuses));
    expect(await team.run(`${FEW} --servers 3`)).toMatchObject(SKIPS);
  });
});
