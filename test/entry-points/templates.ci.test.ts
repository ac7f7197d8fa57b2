/**
 * Runs every command that takes a peer in a project of each template. None may crash, and each must use the
 * scenario of the configuration or say that it does not.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { BUGS, edited } from '../../bench/template-bugs.ts';
import { Editor } from '../../cli/servers/dap/testing.ts';
import { createProgram } from '../../cli/testing.ts';
import { allExports } from '../../record/exports/index.ts';
import { run } from '../command-line.ts';
import { MAIN } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';
import { runInFolder } from '../command-in-folder.ts';
import { foundSeed } from '../found-seed.ts';

/** Both projects vote twice. In a command, these stand for a seed that shows it, and for one that passes. */
const [FAILING, PASSING] = ['FAILING', 'PASSING'];
let seeds = {};
const withSeeds = (words: string) => words.replaceAll(/FAILING|PASSING/g, (name) => seeds[name]);

const USES = /\badaptive-5\b/;

const raftSim = (cwd: string, words: string) => runInFolder(withSeeds(words).split(' '), { cwd });

/** A row whose last command ends with `code` and prints `shows`. Those before `&&` write its files. */
function row(line: string, code: number, shows = USES) {
  return async (cwd: string) => {
    let last;
    for (const words of line.split(' && ')) last = await raftSim(cwd, words);
    expect(last).toMatchObject({ code, out: expect.stringMatching(shows) });
  };
}

/** Most formats name no scenario, so this compares the seed with one that does. */
function exportRow(format: string) {
  return async (cwd: string) => {
    const plain = await raftSim(cwd, `export ${format} ${PASSING}`);
    // This format needs the messages of the built-in Raft.
    const isRefused = format === 'etcd-trace' && plain.err.includes('E_USAGE');
    expect(plain).toMatchObject({ code: isRefused ? 2 : 0 });
    const named = await raftSim(cwd, `export ${format} adaptive-5:${PASSING}`);
    expect({ isSameRun: plain.out === named.out }).toEqual({ isSameRun: true });
  };
}

const FUZZ = `fuzz --seeds ${FAILING} --jobs 1 --no-shrink`;
const SHRINK = `shrink ${FAILING} --runs 20 -o shrunk.json`;

/** The first word of a key is its command. */
const ROWS = {
  async search(cwd: string, template: string) {
    const { code, out, err } = await raftSim(cwd, 'search --servers 2');
    if (template === 'pure')
      expect([code, out]).toEqual([1, expect.stringMatching(/scenario portfolio/)]);
    else expect([code, err]).toEqual([2, expect.stringMatching(/E_USAGE.*\n +Use `fuzz`/)]);
  },
  ask: row('ask elected --seeds 1 --servers 1 --jobs 1', 0, /scenario chaos/),
  'export etcd-trace': exportRow('etcd-trace'),
  replay: row(`replay ${FAILING}`, 1),
  ...Object.fromEntries(allExports().map(({ name }) => [`export ${name}`, exportRow(name)])),
  fuzz: row(FUZZ, 1),
  merge: row(`${FUZZ} --results results && merge results --no-shrink`, 1),
  coverage: row(`coverage --seeds ${FAILING} --jobs 1`, 1),
  'crash-points': row(`crash-points ${FAILING} --limit 2 --jobs 1`, 1),
  step: row(`step ${FAILING}`, 0),
  shrink: row(SHRINK, 0),
  explore: row(`explore ${FAILING} -o run.html`, 0),
  blame: row(`blame ${FAILING} --positions 2 --futures 2`, 0),
  diff: row(`diff ${FAILING} adaptive-5:${FAILING}`, 0),
  async dap(cwd: string) {
    const editor = new Editor([MAIN]);
    await editor.open({ run: withSeeds(FAILING), config: join(cwd, 'raft-sim.config.ts') });
    expect(await editor.close()).toBe(0);
    expect(JSON.stringify(editor.messages)).toMatch(USES);
  },
  async mcp(cwd: string) {
    const client = new Client({ name: 'script', version: '1' });
    const command = process.execPath;
    await client.connect(new StdioClientTransport({ command, args: [MAIN, 'mcp'], cwd }));
    const answer = await client.callTool({ name: 'open', arguments: { run: withSeeds(FAILING) } });
    await client.close();
    expect(answer).toMatchObject({ content: [{ text: expect.stringMatching(USES) }] });
  },
  // These take no scenario: they read a file, or run the tests of the lab.
  bisect: row(`${SHRINK} && bisect shrunk.json`, 1, /^bad/),
  save: row(`${SHRINK} && save shrunk.json --as saved --directory saved`, 0, /^Saved/),
  'check-history': row(
    `export history ${PASSING} -o history.jsonl && check-history history.jsonl`,
    0,
    /LINEARIZABLE/,
  ),
  lab: row('lab TestInitialElection2A', 0, /Passed/),
};

test('every command that takes a peer has a row', async () => {
  const names = (await createProgram()).commands
    .filter(({ options }) => options.some(({ long }) => long === '--peer'))
    .map((command) => command.name());
  expect(new Set(Object.keys(ROWS).map((key) => key.split(' ')[0]))).toEqual(new Set(names));
});

describe.each(['pure', 'class'])('init %s', (template) => {
  const cwd = temporaryFolder();
  const expectRow = (key: string) => ROWS[key](cwd, template);

  beforeAll(async () => {
    const { code, err } = await run('init', template, '--directory', cwd);
    if (code !== 0) throw new Error(err);
    if (template === 'class') {
      const { edits } = BUGS.find(({ name }) => name === 'class/safety/vote-twice')!;
      writeFiles(cwd, { 'raft.ts': edited(readFileSync(join(cwd, 'raft.ts'), 'utf8'), edits) });
    }
    const seedThat = (name, shown) =>
      foundSeed(`${template}: ${name}`, 100, async (seed) =>
        shown.test((await raftSim(cwd, `replay ${seed}`)).out),
      );
    seeds = {
      FAILING: await seedThat('two votes', /VIOLATION of Vote Once/),
      PASSING: await seedThat('a pass', /PASS/),
    };
  });

  test.each(Object.keys(ROWS))('%s', (key) => expectRow(key));
});
