/**
 * Every command runs a user's own Raft, with the package as users get it: in TypeScript that no Node runs as it is, and in the
 * style of the lab, on each version of Node that raft-sim supports.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { newUser, plainInstallation, tarball, type User } from './installed.ts';
import { runInFolder } from '../command-in-folder.ts';

/** It votes twice in a term. */
const VOTER = `
import { createRaftPeer } from 'raft-sim/raft';
import { Verdict } from './verdict';
class Voter {
  constructor(private readonly verdict: Verdict) {}
  get agrees(): boolean { return this.verdict === Verdict.Yes; }
}
export const forgetful = { ...createRaftPeer({ mayVoteFor: () => new Voter(Verdict.Yes).agrees }), name: 'forgetful' };
`;

/** What follows the command, the exit code, and what it says. FILE is the failure that was found before. */
type Row = readonly [args: string, exit: number, says: RegExp];

/** Neither runs a peer that somebody brings. */
const WITHOUT_PEER: Readonly<Record<string, Row>> = {
  bugs: ['double-vote --repeat 1 --strategy uniform --servers 3 --cap 20000', 0, /double-vote/],
  list: ['tests', 0, /TestFigure82C/],
  'check-history': ['nowhere', 3, /cannot read a history/],
  trends: ['nowhere', 3, /results of fuzz/],
  init: ['pure --directory another', 0, /another/],
  help: ['fuzz', 0, /--seeds/],
};

/** Each answers a first request. */
const SERVERS: Readonly<Record<string, Row>> = {
  dap: ['< ../dap.txt', 0, /"supportsStepBack":true/],
  mcp: ['< ../mcp.txt', 0, /"name":"raft-sim"/],
};

const PURE: Readonly<Record<string, Row>> = {
  fuzz: ['--seeds 1..12 --jobs 1 --results failures', 1, /VIOLATION of Vote Once/],
  merge: ['failures', 1, /VIOLATION of Vote Once/],
  replay: ['FILE', 1, /reproduced: the same events/],
  lab: ['TestReElection2A --seeds 1..20', 1, /Vote Once/],
  shrink: ['FILE --output small.json', 0, /VIOLATION of Vote Once in [^]*After +3 decisions/],
  step: ['FILE --at-violation', 0, /VIOLATION of Vote Once/],
  blame: ['small.json', 0, /Blame +#\d/],
  diff: ['FILE small.json', 4, /The first difference/],
  bisect: ['small.json', 1, /bad: Vote Once is violated/],
  ask: ['elected --seeds 1 --jobs 1', 0, /Matches +1 of 1 run/],
  ...SERVERS,
  export: ['trace FILE -o run.jsonl', 0, /run\.jsonl/],
  explore: ['FILE --output page.html', 0, /page\.html/],
  save: ['FILE --as two-votes', 0, /Saved two-votes/],
  search: ['--depth 5', 1, /VIOLATION of Vote Once with 3 decisions/],
  'crash-points': [
    '1 --scenario calm --servers 3 --limit 20 --jobs 1',
    1,
    /VIOLATION of Vote Once/,
  ],
  coverage: ['--seeds 1..5 --jobs 1', 1, /VIOLATED/],
  ...WITHOUT_PEER,
  trends: ['failures', 0, /Vote Once \(local\): still there/],
};

const failuresIn = (directory: string): string[] =>
  readdirSync(directory).filter((name) => name.endsWith('.json'));

const ONLY_LAB: Row = ['FILE', 2, /a run of the lab/];

/** The lab's own style, which stores nothing: the lab runs it, and its failures can be looked at. */
const CLASS: Readonly<Record<string, Row>> = {
  lab: ['TestPersist12C --seeds 1..2 --results failures', 1, /Vote Once/],
  fuzz: ['--seeds 1..4 --no-shrink --failures fuzzed', 6, /persistence \(part C\) is missing/],
  merge: ['failures', 1, /Vote Once/],
  replay: ['FILE', 1, /reproduced/],
  shrink: ONLY_LAB,
  step: ['FILE --at-violation', 0, /VIOLATION of Vote Once/],
  blame: ['FILE', 2, /can be read but not resumed/],
  diff: ['FILE FILE', 0, /the same in both/],
  bisect: ['FILE', 128, /a run of the lab/],
  ...SERVERS,
  export: ['mermaid FILE --to 40', 0, /sequenceDiagram/],
  explore: ['FILE --output page.html', 0, /page\.html/],
  save: ['FILE --as two-votes', 2, /a run of the lab/],
  ask: PURE['ask']!,
  search: ['--depth 5', 2, /this adapter cannot do/],
  // Crash points lie around writes, and this class makes none. Without a run nothing passes.
  'crash-points': ['1 --scenario calm --servers 3 --decisions 200', 5, /0 ways to crash/],
  coverage: ['--seeds 1..4', 6, /INCOMPLETE/],
};

let user: User;

beforeAll(() => {
  user = newUser();
  writeFileSync(join(user.folder, 'verdict.ts'), 'export enum Verdict { No, Yes }\n');
  writeFileSync(join(user.folder, 'voter.ts'), VOTER);
  const dap = JSON.stringify({ seq: 1, type: 'request', command: 'initialize', arguments: {} });
  writeFileSync(join(user.folder, 'dap.txt'), `Content-Length: ${dap.length}\r\n\r\n${dap}`);
  const params = {
    protocolVersion: '2025-06-18',
    capabilities: {},
    clientInfo: { name: 'test', version: '1' },
  };
  const mcp = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'initialize', params });
  writeFileSync(join(user.folder, 'mcp.txt'), `${mcp}\n`);
  const text = readFileSync(resolve('lab/examples/figure-2-raft.ts'), 'utf8');
  writeFileSync(join(user.folder, 'student.ts'), text.replace("'../api/api.ts'", "'raft-sim/lab'"));
});

test('the package packs to at most 4 MB, and takes at most 52 MB with its dependencies', () => {
  expect(statSync(tarball()).size).toBeLessThanOrEqual(4_000_000);
  const kibibytes = Number.parseInt(user.succeed('du -sk node_modules', plainInstallation()), 10);
  expect(kibibytes * 1024).toBeLessThanOrEqual(52_000_000);
});

describe.each([
  ['voter.ts#forgetful', PURE],
  ['student.ts', CLASS],
])('%s', (peer, table) => {
  const folder = (): string => join(user.folder, peer.slice(0, 5));
  const run = (words: string): readonly [code: number | null, out: string] => {
    const program = 'node ../node_modules/raft-sim/dist/cli/main.js';
    const { status, stdout, stderr } = user.run(`${program} ${words}`, folder());
    return [status, stdout + stderr];
  };

  /** The first table has shown that each command is in the package, so the second needs no processes. */
  const runHere = async (words: string): Promise<readonly [code: number | null, out: string]> => {
    if (words.includes('<')) return run(words);
    const { code, out, err } = await runInFolder(words.replaceAll("'", '').split(' '), {
      cwd: folder(),
    });
    return [code, out + err];
  };
  beforeAll(() => mkdirSync(folder()));

  test('the table has every command', () => {
    const [, help] = run('help all');
    const [, commands = ''] = /^Start:\n([^]*?)\nExit codes\n/m.exec(help) ?? [];
    const names = [...commands.matchAll(/^ {2}([a-z-]+)/gm)].map(([, name]) => name);
    const known = { ...table, ...WITHOUT_PEER };
    expect(new Set(Object.keys(known))).toEqual(new Set(names));
  });

  test.each(Object.entries(table))('%s', async (command, [args, exit, says]) => {
    const file = (): string => join('failures', failuresIn(join(folder(), 'failures'))[0]!);
    const words = args.replaceAll('FILE', () => file());
    const option = command in WITHOUT_PEER ? '' : ` --peer '../${peer}'`;
    const [code, out] = await (table === PURE ? run : runHere)(`${command} ${words}${option}`);
    expect([code, out]).toEqual([exit, expect.stringMatching(says)]);
  });
});

test('stepping through code skips the simulator, although the package has no source files', async () => {
  const client = new Client({ name: 'test', version: '1' });
  const args = ['node_modules/raft-sim/dist/cli/main.js', 'mcp'];
  await client.connect(
    new StdioClientTransport({ command: process.execPath, args, cwd: user.folder }),
  );
  try {
    await client.callTool({
      name: 'open',
      arguments: { run: resolve('docs/bugs/double-vote.json') },
    });
    const answer = JSON.stringify(await client.callTool({ name: 'code', arguments: {} }));
    expect(answer).toContain('handler: onRequestVote ');
    expect(answer).not.toMatch(/enterStep|deepFreeze/);
  } finally {
    await client.close();
  }
});
