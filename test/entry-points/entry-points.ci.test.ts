/**
 * Crosses bad peers with every way to get a verdict. cells.json holds each
 * cell. A cell may pass only if its runs do not show the fault and it says what it tested.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { run } from '../../index.ts';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { COLUMNS } from './commands.ts';
import { foundSeed } from '../found-seed.ts';
import { runInFolder } from '../command-in-folder.ts';

/** `recordedWith` is the peer as it was when its failure was saved. A seed must also fail the `renamed` peers. */
const ROWS = [
  { name: 'votesTwice', renamed: ['renamedTimer', 'renamedMessages'] },
  { name: 'wrongAnswer' },
  { name: 'renamedTimer', recordedWith: 'votesTwice' },
  { name: 'missing', recordedWith: 'votesTwice' },
  { name: 'inert', recordedWith: 'votesTwice' },
  { name: 'cannotStart' },
  { name: 'brokenService' },
  { name: 'rejectsReads' },
  { name: 'renamedMessages', recordedWith: 'votesTwice' },
  { name: 'notAwaited', recordedWith: 'votesTwice' },
];

const CELLS = JSON.parse(readFileSync('test/entry-points/cells.json', 'utf8'));

const root = temporaryFolder();
/** The test runners leave files here. */
const caches = temporaryFolder();
const write = (path: string, text: string) => writeFileSync(join(root, path), text);

/** The seed that shows each recorded mistake. */
const seeds = {};

function node(args: readonly string[], cwd = root): Promise<{ code: number; output: string }> {
  const env = { PATH: process.env['PATH'], TMPDIR: caches, NO_COLOR: '1' };
  return new Promise((done) => {
    const child = execFile(process.execPath, args, { cwd, env }, (_, out, err) => {
      done({ code: child.exitCode!, output: out + err });
    });
  });
}

async function raftSim(line: string, cwd = root) {
  let last;
  for (const words of line.split(' && ')) last = await runInFolder(words.split(' '), { cwd });
  return { code: last.code, output: last.out + last.err };
}

beforeAll(async () => {
  mkdirSync(join(root, 'node_modules/raft-sim'), { recursive: true });
  for (const name of readdirSync('node_modules').filter((each) => !each.startsWith('.'))) {
    symlinkSync(resolve('node_modules', name), join(root, 'node_modules', name));
  }
  for (const name of ['dist', 'package.json']) {
    cpSync(join(PACKAGE, name), join(root, 'node_modules/raft-sim', name), { recursive: true });
  }
  cpSync('test/entry-points/project', root, { recursive: true });
  write('package.json', '{"type":"module"}');
  const peers = await import(join(root, 'peers.js'));
  for (const { name, recordedWith, renamed = [] } of ROWS) {
    write(`${name}.js`, `export { ${name} as default } from './peers.js';`);
    write(`${name}.config.js`, `import peer from './${name}.js';\nexport default { peer };`);
    if (recordedWith !== undefined) continue;
    const seed = foundSeed(name, 100, (low) =>
      [name, ...renamed].every((each) => run(peers[each], { seed: low }).violation !== null),
    );
    seeds[name] = seed;
    const shrunk = await raftSim(`shrink ${seed} --peer ${name}.js --runs 60 -o ${name}.json`);
    if (shrunk.code !== 0) throw new Error(`seed ${seed} of ${name}: ${shrunk.output}`);
  }
});

async function expectRow({ name, recordedWith = name }): Promise<void> {
  const seed = seeds[recordedWith];
  const row = { peer: `${name}.js`, seed, file: `${recordedWith}.json` };
  const cells: Record<string, number | string> = {};
  for (const [column, call] of Object.entries(COLUMNS)) {
    const { code, output } = await raftSim(call(row));
    cells[column] = code;
    if (code !== 0) continue;
    expect(`${column}\n${output}`).toMatch(new RegExp(`Peer:? .*${name}\\.`));
    // The exit code of ask says that a run matched, and not that it passed.
    if (column !== 'ask')
      expect(`${column}\n${output}`).toMatch(/Checks:? +\d+ evaluated|: \d+ of \d+ checks/);
  }
  const { outcomesOf } = await import(join(root, 'library.js'));
  Object.assign(cells, outcomesOf(name, seed, join(root, row.file)));
  for (const [column, outcome] of Object.entries(cells)) {
    // These repeat a run that is known to fail.
    if (!/^(fuzz|replay|bisect|save|merge|simulate|expectSafe|toBeSafe)/.test(column)) continue;
    expect(`${column}: ${outcome}`).not.toMatch(/: (0|pass)$/);
  }
  expect(cells).toEqual(CELLS[name]);
}

test.each(ROWS)('$name', (row) => expectRow(row));

const RUNNERS = {
  node: ['--import', 'tsx', '--test', '--test-isolation=none', '--test-reporter=tap'],
  jest: ['../node_modules/jest/bin/jest.js', '--runInBand', '--no-cache', '--preset=raft-sim'],
  vitest: [
    '../node_modules/vitest/vitest.mjs',
    'run',
    '--no-isolate',
    '--no-cache',
    '--maxWorkers=1',
  ],
};

const SUMMARIES = {
  node: new RegExp(`# pass 1\\n# fail ${ROWS.length}\\n`),
  jest: new RegExp(`Tests: +${ROWS.length} failed, 1 passed`),
  vitest: new RegExp(`Tests +${ROWS.length} failed \\| 1 passed`),
};

test.each(Object.keys(RUNNERS))('a saved test passes under %s only after a fix', async (runner) => {
  const folder = join(root, runner);
  mkdirSync(folder);
  const devDependencies = runner === 'node' ? {} : { [runner]: '*' };
  write(`${runner}/package.json`, JSON.stringify({ type: 'module', devDependencies }));
  const fixed = { name: 'fixed', recordedWith: 'votesTwice' };
  write('fixed.js', `export { raft as default } from 'raft-sim';`);
  const tests = [];
  for (const { name, recordedWith = name } of [...ROWS, fixed]) {
    const as = name.toLowerCase();
    const words = `save ../${recordedWith}.json --as ${as} --directory . --peer ../${recordedWith}.js`;
    expect(await raftSim(words, folder)).toMatchObject({ code: 0 });
    // The peer changes after the test was saved.
    const text = readFileSync(join(folder, `${as}.test.ts`), 'utf8');
    write(`${runner}/${as}.test.ts`, text.replace(`../${recordedWith}.js`, `../${name}.js`));
    tests.push(`${as}.test.ts`);
  }
  const { output } = await node([...RUNNERS[runner], ...tests], folder);
  expect(output).toMatch(SUMMARIES[runner]);
});
