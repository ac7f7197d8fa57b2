/** A stored result must not outlive a change in anything that decides its verdict. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { edit } from '../../../test/journals.ts';
import { ended, startProgram, type Ended } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

type Files = Readonly<Record<string, string>>;

const RAFT = `import { createRaftPeer } from 'raft-sim/raft';`;
const PLAIN = `${RAFT} export default createRaftPeer({});`;
const SEEDS = 'fuzz --scenario portfolio --servers 3 --jobs 1 --no-shrink --seeds';
const SHARD = `${SEEDS} 1..2 --shard 1/1`;

class Project {
  readonly cwd = temporaryFolder();
  env: Files = {};

  constructor(files: Files) {
    mkdirSync(join(this.cwd, 'node_modules'));
    symlinkSync('../linked', join(this.cwd, 'node_modules/linked'));
    cpSync('examples/python/raft.py', join(this.cwd, 'raft.py'));
    cpSync('examples/wasm/raft.wasm', join(this.cwd, 'raft.wasm'));
    cpSync('test/guests', join(this.cwd, 'guests'), { recursive: true });
    this.append(files);
  }

  append(files: Files): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.cwd, name)), { recursive: true });
      writeFileSync(join(this.cwd, name), text, { flag: 'a' });
    }
  }

  run(command: string): Promise<Ended> {
    return runInFolder([...command.split(' '), '--peer', 'peer.ts'], this);
  }

  get journals(): string[] {
    const names = readdirSync(join(this.cwd, 'results')).filter((name) => name.endsWith('journal'));
    return names.map((name) => join(this.cwd, 'results', name));
  }

  /** Makes the result look as if its process had been killed. */
  interrupt(): void {
    edit(this.journals[0]!, ['ended'], false);
    // The commands run in this process, so the journal needs another owner that has ended.
    edit(this.journals[0]!, ['owner', 'started'], '0');
  }
}

const PROGRAM = {
  'peer.ts': readFileSync('examples/python/peer.ts', 'utf8'),
  'helper.py':
    'import os\nos.environ.get("MY_MODE")\nopen("settings.json")\nopen("trace.txt", "w")\n',
  'settings.json': '{}',
};
const host = (call: string): Files => ({
  'peer.ts': `import * as host from 'raft-sim/host'; export default await host.${call};`,
});

// No change alters a run, so repeating some seeds cannot reveal it.
test.each<[what: string, files: Files, change: Files | null, named: string]>([
  [
    'a file that a package imports',
    {
      'peer.ts': `import 'installed'; ${PLAIN}`,
      'node_modules/installed/index.js': `require('./inner.js');`,
      'node_modules/installed/inner.js': '',
    },
    { 'node_modules/installed/inner.js': ';' },
    'packages',
  ],
  [
    'the environment',
    { 'peer.ts': `void process.env.MY_MODE; ${PLAIN}` },
    null,
    'variable MY_MODE',
  ],
  ['a module of a program', PROGRAM, { 'helper.py': '#' }, 'hosted code'],
  ['a program', PROGRAM, { 'raft.py': '#' }, 'hosted code'],
  ["a program's data", PROGRAM, { 'settings.json': ' ' }, 'data files'],
  ["a program's environment", PROGRAM, null, 'variable MY_MODE'],
  [
    'a file that the peer reads',
    {
      'peer.ts': `import { readFileSync } from 'node:fs';\nconst maxAppendEntries = readFileSync('mode.txt');\n${PLAIN}`,
      'mode.txt': '',
    },
    { 'mode.txt': 'x' },
    'data files',
  ],
  [
    'the configuration',
    { 'peer.ts': PLAIN, 'raft-sim.config.ts': 'export default {};' },
    { 'raft-sim.config.ts': ';' },
    'config',
  ],
  [
    'a WebAssembly module',
    host(`wasmPeer({ module: 'raft.wasm' })`),
    { 'raft.wasm': '\0\x02\x01x' },
    'hosted code',
  ],
  [
    'a hosted class',
    host(`hostRaft({ entry: new URL('guests/glue.ts', import.meta.url) })`),
    { 'guests/timed-raft.ts': ';' },
    'hosted code',
  ],
])('after a change in %s, a shard neither merges nor resumes', async (_, files, change, named) => {
  const project = new Project(files);
  expect(await project.run(SHARD)).toMatchObject({ code: 0 });
  project.append({ 'trace.txt': 'output', 'notes.md': 'unrelated' });
  project.env = { UNRELATED: '1' };
  expect(await project.run('merge results')).toMatchObject({ code: 0 });
  if (change === null) project.env = { MY_MODE: '1' };
  else project.append(change);
  const err = expect.stringContaining(`a change in the ${named}`);
  expect(await project.run('merge results')).toMatchObject({ code: 3, err });
  project.interrupt();
  expect(await project.run('fuzz --resume --failures results')).toMatchObject({ code: 4, err });
  expect(await project.run(SHARD)).toMatchObject({ code: 0, err });
  expect(project.journals).toHaveLength(1);
});

test("a file that a linked package imports counts as the peer's code", async () => {
  const project = new Project({
    'peer.ts': `import 'linked'; ${PLAIN}`,
    'linked/index.js': `require('./inner.js');`,
    'linked/inner.js': '',
  });
  await project.run(SHARD);
  project.append({ 'linked/inner.js': ';' });
  const err = expect.stringContaining("a change in the peer's code");
  expect(await project.run('merge results')).toMatchObject({ code: 3, err });
  project.interrupt();
  expect(await project.run(SHARD)).toMatchObject({ code: 0, err: '' });
  expect(project.journals).toHaveLength(2);
});

test.each([
  ['a peer that reads nothing', { 'peer.ts': PLAIN }, /resuming campaign-(?!.*unnoticed)/s],
  ['a program', PROGRAM, /resuming campaign-.*no change was found, but the peer runs python3/s],
])('a killed shard of %s resumes if it is unchanged', async (_, files, words) => {
  const project = new Project(files);
  await project.run(SHARD);
  project.interrupt();
  const resumed = { code: 0, err: expect.stringMatching(words) };
  expect(await project.run(SHARD)).toMatchObject(resumed);
  project.interrupt();
  expect(await project.run('fuzz --resume --failures results')).toMatchObject(resumed);
});

test('--since starts over after a change in a program', async () => {
  const project = new Project(PROGRAM);
  const night = async () => (await project.run(`${SEEDS} 1.. --time 50ms --since results`)).err;
  await night();
  expect(await night()).toMatch(/from seed \d+ \(earlier seeds.*covers only the new seeds/s);
  project.append({ 'raft.py': '#' });
  expect(await night()).toContain('from seed 1 (the code has changed)');
});

test('of two processes with the same shard, one is refused', async () => {
  const cwd = temporaryFolder();
  const both = [1, 2].map(() => startProgram(`${SEEDS} 1.. --shard 1/2`.split(' '), { cwd }));
  const ends = both.map((each) => ended(each));
  const first = await Promise.race(ends);
  for (const each of both) each.kill('SIGKILL');
  await Promise.all(ends);
  expect(first).toMatchObject({ code: 2, err: expect.stringContaining('that is running') });
});
