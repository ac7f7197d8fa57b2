/** Every command does its main job once, on the smallest input that shows it. */
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { run } from '../test/command-line.ts';
import { MAIN } from '../test/program.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { loadCommands } from './commands.ts';

const FILE = 'docs/bugs/double-vote.json';
const CANARY = '--scenario canary@macros --servers 3';

/** The arguments, the exit code and the output. OUT stands for an empty folder. */
const COMMANDS: Record<string, [string, number, RegExp]> = {
  fuzz: [`${CANARY} --seeds 3 --failures OUT --regressions OUT`, 1, /VIOLATION of Vote Once/],
  merge: [`OUT/results`, 1, /VIOLATION of Vote Once/],
  trends: [`OUT/results`, 0, /Vote Once \(local\): still there/],
  replay: [FILE, 1, /reproduced: the same events/],
  lab: ['TestInitialElection2A', 0, /Passed/],
  'check-history': ['examples/histories/stale-read.edn', 1, /not linearizable/i],
  shrink: [`${FILE} --runs 20 --output OUT/small.json`, 0, /After +6 decisions/],
  blame: [FILE, 0, /Blame +#\d/],
  diff: [`${FILE} ${FILE}`, 0, /the same in both/],
  bisect: [FILE, 1, /bad: Election Safety is violated/],
  ask: ['elected --seeds 1..2', 0, /Matches +2 of 2 runs/],
  export: [`mermaid ${FILE}`, 0, /sequenceDiagram/],
  explore: [`${FILE} --no-code --output OUT/page.html`, 0, /page\.html/],
  save: [`${FILE} --as two-votes --directory OUT/saved`, 0, /Saved two-votes/],
  search: ['--scenario canary --depth 3 --output OUT/found.json', 1, /Vote Once with 3 decisions/],
  'crash-points': [
    '1 --scenario bug-early-ack --servers 3 --decisions 60 --limit 40 --failures OUT/crashes',
    1,
    /VIOLATION of/,
  ],
  bugs: ['double-vote --repeat 1 --strategy macros --servers 3', 0, /found 1 of 1/],
  coverage: [`${CANARY} --seeds 3 --failures OUT`, 1, /VIOLATED/],
  list: ['tests', 0, /TestFigure82C/],
  init: ['pure --directory OUT/project', 0, /raft\.ts/],
};

const DAP = JSON.stringify({ seq: 1, type: 'request', command: 'initialize', arguments: {} });
const MCP = JSON.stringify({
  jsonrpc: '2.0',
  id: 1,
  method: 'initialize',
  params: {
    protocolVersion: '2025-06-18',
    capabilities: {},
    clientInfo: { name: 'test', version: '1' },
  },
});

/** These read standard input, so they need a process: the arguments, the input and the output. */
const INTERACTIVE: Record<string, [string[], string, RegExp]> = {
  step: [[FILE], 'violation\n', /VIOLATION of Election Safety/],
  dap: [[], `Content-Length: ${DAP.length}\r\n\r\n${DAP}`, /"supportsStepBack":true/],
  mcp: [[], `${MCP}\n`, /"name":"raft-sim"/],
};

test('the tables cover every command, and each loads by itself', async () => {
  const names = Object.keys({ ...COMMANDS, ...INTERACTIVE });
  const loaded = await Promise.all(names.map((name) => loadCommands(name)));
  expect(loaded.flat()).toHaveLength(names.length);
  expect(new Set(loaded.flat())).toEqual(new Set(await loadCommands()));
});

function runIn(folder: string, line: string) {
  return run(
    ...line
      .trim()
      .split(' ')
      .map((word) => word.replace('OUT', folder)),
  );
}

test.each(Object.entries(COMMANDS))('%s', async (name, [args, exit, output]) => {
  const folder = temporaryFolder();
  if (args === 'OUT/results')
    await runIn(folder, `fuzz ${CANARY} --seeds 3 --regressions OUT --results ${args}`);
  const { code, out, err } = await runIn(folder, `${name} ${args}`);
  expect([code, out + err]).toEqual([exit, expect.stringMatching(output)]);
});

test.each(Object.entries(INTERACTIVE))('%s', (name, [args, input, output]) => {
  const options = { input, encoding: 'utf8', env: {} } as const;
  const { status, stdout } = spawnSync(process.execPath, [MAIN, name, ...args], options);
  expect([status, stdout]).toEqual([0, expect.stringMatching(output)]);
});
