/** The reports of a start that fails and of a request that is swallowed, from the command line. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { writeScaffold } from '../../cli/commands/init/scaffold.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runInFolder } from '../command-in-folder.ts';
import { foundRun } from '../found-seed.ts';
import { runProgramAlone } from '../program.ts';

let cwd;
/** The template's wal.ts. */
let original;
const run = async (words) => (await runInFolder(words.split(' '), { cwd })).out;

/** Returns the report of a recorded seed. It must show `situation` without shrinking, and not `unfit` with it. */
function fuzz(name, peer, { situation = /VIOLATION/, unfit, start = runInFolder } = {}) {
  const words = (low) => `fuzz --peer ${peer} --seeds ${low} --jobs 1`;
  const reportOf = async (low) =>
    situation.test(await run(`${words(low)} --no-shrink`))
      ? (await start(words(low).split(' '), { cwd })).out
      : null;
  return foundRun(name, 100, reportOf, (out) => out !== null && !unfit?.test(out));
}

beforeAll(() => {
  cwd = temporaryFolder();
  writeScaffold('class', cwd);
  original = readFileSync(join(cwd, 'wal.ts'), 'utf8');
});

/** Writes a peer that is a built-in Raft with other members. */
function writePeer(name, base, members, functions = '') {
  const text = `import { ${base} as raft } from 'raft-sim/raft';
${functions}
export default { ...raft, name: '${name}', ${members} };`;
  writeFileSync(join(cwd, `${name}.mjs`), text);
  return `${name}.mjs`;
}

test.each([
  ['at once', ''],
  ['after a timer', 'await new Promise((resolve) => setTimeout(resolve, 1));'],
])('a start that throws %s names the function that has thrown', async (name, wait) => {
  const count = `count({ log }: Saved) {
    if (log.length > 0) throw new Error('no index');
  }`;
  const text = original
    .replace('await this.read();', `$&\n${wait}\nthis.count(saved);`)
    .replace('  saveVote(', `${count}\n$&`);
  writeFileSync(join(cwd, 'wal.ts'), text);
  expect(await fuzz(name, 'wal-peer.ts')).toMatch(/ {2}fails to start\s+count wal\.ts:\d+/);
});

test('a class that exits at its start gets the history of its disk, and no advice to throw', async () => {
  const text = original
    .replace('    await this.file!.sync();', '')
    .replace('await this.read();', 'await this.read().catch(() => this.giveUp());')
    .replace(
      '  saveVote(',
      `  async giveUp() {
    await rename('/absent', '/other').catch(() => {});
    await rename(this.path, '/broken');
    process.exit(1);
  }
$&`,
    );
  writeFileSync(join(cwd, 'wal.ts'), text);
  // A long history leaves rows out.
  const out = await fuzz('an exit', 'wal-peer.ts', {
    situation: /process\.exit was called/,
    unfit: /--verbose adds/,
  });
  expect(out).toMatch(
    /^ {2}Files {6}it takes a power loss, not only a kill\n {2}Note {7}This failure needs a power loss.*\n.*\n\nHistory of the disk/m,
  );
  expect(out).toMatch(/writes raft\.wal \(later partly lost.*\s+append wal\.ts:\d+/);
  expect(out).toMatch(/ {2}renames raft\.wal to broken; fails to start\s+giveUp wal\.ts:\d+/);
  expect(out).toContain('process.exit was called (init)');
  expect(out).not.toMatch(/absent|throw an error|Look at {4}(?!near )/);
});

test('a server whose start threw is down, and a note on only the original run is not told', async () => {
  const init = `init(config, disk) {
    if (disk.entries.length > 0) throw new Error('unreadable');
    return raft.init(config, disk);
  }`;
  const peer = writePeer('unreadable', 'raft', init);
  const out = await fuzz('a note', peer, { situation: /^ {2}Note/m });
  expect(out.match(/^ {2}(?:Note|Original|Rule)/gm)).toEqual(['  Rule', '  Original']);
  expect(out).toMatch(
    /STARTS from its disk(?:, and throws|; n1 throws Error: unreadable, at \S+)\n\n/,
  );
  const trace = await run(`replay ${/File +(\S+)/.exec(out)[1]} --peer ${peer} --trace`);
  expect(trace).toMatch(/down {2}n1 STARTS from its disk\n +!! n1 throws.*\n\S/);
});

test('a request that is swallowed as the first input has the line of its handler', async () => {
  const functions = `function onPropose(config, state, input) {
  if (raft.view(state).leader === 0) return { state, effects: [] };
  return raft.step(config, state, input);
}
function copied(effects) {
  return [...effects];
}
function finish({ state, effects }) {
  return { state, effects: copied(effects) };
}
function step(config, state, input) {
  if (input.type === 'propose') {
    return finish(onPropose(config, state, input));
  }
  return finish(raft.step(config, state, input));
}`;
  const out = await fuzz('a swallowed request', writePeer('swallows', 'raft', 'step', functions), {
    situation: /gives no answer as follower/,
    start: runProgramAlone,
  });
  expect(out).toMatch(/gives no answer as follower\s+onPropose swallows\.mjs:3/);
});

test('a failure of the recovery names what its operator has asked for', async () => {
  const step = `step: (config, state, input) =>
    input.type === 'transfer' ? { state, effects: [] } : raft.step(config, state, input)`;
  const out = await fuzz('an ignored transfer', writePeer('deaf', 'modernRaft', step));
  expect(out.replaceAll('\n', ' ')).toMatch(/An operator asks: [^.]*transfer to n\d/);
});
