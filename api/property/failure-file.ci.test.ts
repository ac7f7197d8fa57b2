/** The built package tries the command of a failed property before it prints it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runInFolder } from '../../test/command-in-folder.ts';
import { projectWith } from '../../test/linked-project.ts';
import { writeFiles } from '../../test/write-files.ts';

const FILES = {
  'peer.mjs': `import { createRaftPeer } from 'raft-sim';
if (process.argv[2] === 'replay') console.log('a banner');
export const faulty = createRaftPeer({ mayVoteFor: () => true });
export const correct = createRaftPeer({});`,
  'raft-sim.config.mjs': `import * as peers from './peer.mjs';
export default { peer: peers[process.env.CONFIGURED] };`,
  'main.mjs': `import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { faulty } from './peer.mjs';
for (const [peerModule, configured] of JSON.parse(process.argv[2])) {
  process.env.CONFIGURED = configured;
  const anyRun = runs(faulty, { peerModule: peerModule ?? undefined, failures: null });
  const { cause } = await fc.assert(fc.property(anyRun, expectSafe), { seed: 1 }).catch((error) => error);
  console.log(/ replay adaptive-5:\\d+(.*)/.exec(cause.message)[1], ...(/E_[A-Z]+/.exec(cause.message) ?? []));
}`,
};

test('a command that would run another peer has a placeholder in its place', () => {
  const cwd = projectWith(FILES);
  const cases = [
    ['peer.mjs#faulty', 'correct', " --peer 'peer.mjs#faulty' --no-config"],
    ['peer.mjs#correct', 'faulty', ' --peer FILE#EXPORT --no-config'],
    ['missing.mjs', 'faulty', ' --peer missing.mjs --no-config E_FILE'],
    [null, 'faulty', ''],
    [null, 'correct', " --peer 'peer.mjs#faulty' --no-config"],
  ];
  const args = ['main.mjs', JSON.stringify(cases)];
  const printed = execFileSync(process.execPath, args, { cwd, encoding: 'utf8', stdio: 'pipe' });
  expect(printed.split('\n').slice(0, -1)).toEqual(cases.map(([, , options]) => options));
});

const peerWith = (rules) => `import { createRaftPeer } from 'raft-sim';
export const mine = { ...createRaftPeer({ ${rules} }), name: 'mine' };`;
const FAULTY = peerWith('mayVoteFor: () => true');

const testWith = (options) => `import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { mine } from '../peer.mjs';
await fc.assert(fc.property(runs(mine, ${JSON.stringify(options)}), expectSafe), { seed: 1 });`;

const MAIN = 'node_modules/raft-sim/dist/cli/main.js';

function node(cwd, ...args) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  return { status, text: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

test("both commands of a member's test open its failure from the root of the workspace", () => {
  const cwd = projectWith({
    'member/peer.mjs': FAULTY,
    'member/test/main.mjs': testWith({ peerModule: 'peer.mjs#mine' }),
  });
  const { text } = node(cwd, 'member/test/main.mjs');
  const [file, seed] = text.matchAll(/ replay (\S+) --peer '(\S+)'/g);
  for (const [, target, module] of [file, seed])
    expect(node(cwd, MAIN, 'replay', target, '--peer', module)).toEqual({
      status: 1,
      text: expect.stringContaining('VIOLATION of Vote Once'),
    });
});

test('one child tries both commands and finds the lines, even of a module that registers a name', () => {
  const cwd = projectWith({
    'core.js': readFileSync('test/source-lines/project/core.js', 'utf8'),
    'glue.js': readFileSync('test/source-lines/project/glue.js', 'utf8'),
    'peers.js': readFileSync('test/source-lines/project/peers.js', 'utf8'),
    'package.json': { type: 'module' },
    'peer.mjs': `import { appendFileSync } from 'node:fs';
      import { registerWalker } from 'raft-sim/sim';
      registerWalker('mine', () => null);
      appendFileSync('processes.txt', process.pid + ' ');
      export { wrapped as mine } from './peers.js';`,
    'test/main.mjs': testWith({ peerModule: 'peer.mjs#mine' }),
  });
  const { text } = node(cwd, 'test/main.mjs');
  expect(text).toMatch(/ core.js:\d+ .* replay adaptive-5:\d+ --peer 'peer.mjs#mine'/);
  const read = (file) => readFileSync(join(cwd, file), 'utf8');
  expect(JSON.parse(read(/ File (\S+)/.exec(text)[1])).peer.code).toMatch(/[1-9a-f]/);
  expect(new Set(read('processes.txt').trim().split(' ')).size).toBe(2);
});

test.each([
  ['has repeated it', 'peer.mjs', 0, 'the recorded violation is gone', 'good'],
  ['has loaded other code', 'stale.mjs', 6, 'could not repeat this failure', 'skip'],
  ['has loaded nothing', 'broken.mjs', 6, 'could not repeat this failure', 'skip'],
  ['has found no module', undefined, 6, 'no command is known to have repeated', 'good'],
])('what a pass says of a failure whose trial %s', async (_, peerModule, status, words, commit) => {
  const cwd = projectWith({
    'peer.mjs': FAULTY,
    'stale.mjs': peerWith(''),
    'broken.mjs': "export * from '@alias/peer';",
    'peer.test.mjs': FAULTY,
    'test/main.mjs': testWith({ peerModule }).replace("peer.mjs';", "peer.test.mjs';"),
  });
  const [, file] = / File (\S+)/.exec(node(cwd, 'test/main.mjs').text);
  writeFiles(cwd, { 'peer.mjs': peerWith('') });
  const open = async (...command) => {
    const { code, out, err } = await runInFolder([...command, file, '--peer', 'peer.mjs'], { cwd });
    return { status: code, text: (out + err).replaceAll(/\s+/g, ' ') };
  };
  const replay = await open('replay');
  expect(replay).toEqual({ status, text: expect.stringContaining(words) });
  // Both failed trials leave the same mark in the file, so one of them is enough for the other commands.
  if (peerModule === 'broken.mjs') return;
  const [step, save, bisect] = [
    await open('step'),
    await open('save', '--as', 'x'),
    await open('bisect'),
  ];
  expect(step.text).toContain(words);
  expect(bisect.text).toContain(`${commit}:`);
  const known = await open('fuzz', '--seeds', '1', '--known');
  for (const { text } of [replay, step, save, known])
    expect(/is gone|fixed already|no longer fail/.test(text)).toBe(peerModule === 'peer.mjs');
});

test('a script names the way to a file, whose peer is found without loading other modules', () => {
  const logs = (name) => `(await import('node:fs')).appendFileSync('loaded.txt', '${name} ');`;
  const cwd = projectWith({
    'peer.mjs': FAULTY,
    'helper.mjs': logs('helper'),
    'main.mjs': `import { expectSafe, simulate } from 'raft-sim/property';
      import { Cluster } from 'raft-sim/testing';
      import './helper.mjs';
      import { mine as peer } from './peer.mjs';
      ${logs('main')}
      const cluster = new Cluster(peer);
      try {
        cluster.timeout(1), cluster.timeout(2), cluster.settle();
      } catch ({ message }) {
        eval(/expectSafe[^\`]*/.exec(message)[0]);
      }`,
  });
  const [, file] = / replay (\S+) --peer 'peer.mjs#mine'/.exec(node(cwd, 'main.mjs').text);
  const read = (path) => readFileSync(join(cwd, path), 'utf8');
  expect(read('loaded.txt')).toBe('helper main ');
  expect(JSON.parse(read(file)).peer.file).toBe('peer.mjs#mine');
});

test("a copy of the configuration's peer is named in the commands", () => {
  const own = `${FAULTY.replace('export const mine', 'const base')}
    export const mine = { ...base, step: (...inputs) => base.step(...inputs) };`;
  const cwd = projectWith({
    'peer.mjs': own,
    'original.mjs': own,
    'raft-sim.config.mjs': "import { mine } from './original.mjs'; export default { peer: mine };",
    'test/main.mjs': testWith({}),
  });
  expect(node(cwd, 'test/main.mjs').text).toMatch(/ replay \S+ --peer 'peer.mjs#mine'/);
});
