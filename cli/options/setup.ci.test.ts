/**
 * A user's TypeScript peer, and the configuration file. test/installed/ runs every command with
 * such a peer.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { runInFolder } from '../../test/command-in-folder.ts';
import { runProgramAlone, type Ended } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const directory = temporaryFolder();

/** Votes twice in a term, in syntax that Node cannot run without transpiling. */
const FORGETFUL = `
import { createRaftPeer } from 'raft-sim/raft';
import { Verdict } from './verdict';
class Voter {
  constructor(private readonly verdict: Verdict) {}
  get agrees(): boolean { return this.verdict === Verdict.Yes; }
}
export const forgetful = { ...createRaftPeer({ mayVoteFor: () => new Voter(Verdict.Yes).agrees }), name: 'forgetful' };
export default { ...createRaftPeer(), name: 'careful' };
`;

const FUZZ = ['fuzz', '--seeds', '1..8', '--jobs', '1', '--no-shrink'];

function run(...args: readonly string[]): Promise<Ended> {
  return runInFolder(args, { cwd: directory });
}

function firstFailure(folder: string): string {
  return readdirSync(join(directory, folder)).find((name) => name.endsWith('.json'))!;
}

let found: Ended;
let file: string;

beforeAll(async () => {
  writeFileSync(join(directory, 'verdict.ts'), 'export enum Verdict { No, Yes }\n');
  writeFileSync(join(directory, 'peer.ts'), FORGETFUL);
  // Runs from the sources, as contributors do, so both the workers and the user's code are
  // transpiled.
  found = await runProgramAlone([...FUZZ, '--peer', 'peer.ts#forgetful'], {
    cwd: directory,
    fromSources: true,
  });
  file = join('failures', firstFailure('failures'));
});

test('a campaign finds its bug, in worker threads, and names it in every command that it prints', () => {
  expect(found.out).toContain('VIOLATION of Vote Once');
  expect(found.code).toBe(1);
  const commands = found.out
    .split('\n')
    .filter((line) => /run-cached\.js (replay|shrink|step|explore) /.test(line));
  expect(commands.length).toBeGreaterThan(0);
  for (const line of commands) expect(line).toContain("--peer 'peer.ts#forgetful'");
});

test('a correct peer has no failure', async () => {
  const { out, code } = await run(...FUZZ, '--peer', 'peer.ts');
  expect([code, out]).toEqual([0, expect.stringContaining('PASS')]);
});

describe('the file of a failure', () => {
  test('names its peer', () => {
    const { peer } = JSON.parse(readFileSync(join(directory, file), 'utf8')) as { peer: object };
    expect(peer).toEqual({
      name: 'forgetful',
      file: 'peer.ts#forgetful',
      code: expect.stringMatching(/^[0-9a-f]{16}$/),
    });
  });

  test('loads no code by itself, and says what to add', async () => {
    const { err, code } = await run('replay', file);
    expect(err).toContain("add --peer 'peer.ts#forgetful'");
    expect(code).toBe(3);
  });
});

test('fuzz reports a lab-style server that lacks its methods', async () => {
  writeFileSync(join(directory, 'server.ts'), 'export default class Server {}\n');
  const { out, code } = await run('fuzz', '--seeds', '1..2', '--peer', 'server.ts');
  expect(out.replaceAll(/\s+/g, ' ')).toContain('getState is not a function');
  expect(code).toBe(1);
});

describe('a configuration file', () => {
  const folder = join(directory, 'configured', 'below');

  function runBelow(...args: readonly string[]): Promise<Ended> {
    return runInFolder(args, { cwd: folder });
  }

  beforeAll(() => {
    mkdirSync(folder, { recursive: true });
    const text = `
      import { defineConfig, invariant, scenarioNamed } from 'raft-sim';
      import { forgetful } from '../peer.ts';
      const noTermThree = invariant({
        name: 'No Term Three', kind: 'end-to-end', statement: 'Nobody leads term 3.', source: 'us',
        breaches: { 'leads-three': { words: () => 'Somebody leads term 3.' } },
        onElected: (_world, { view }) => (view.term === 3 ? { code: 'leads-three', facts: {} } : null),
      });
      export default defineConfig({
        peer: forgetful, without: ['Vote Once', 'Election Safety', 'Log Matching'], failures: 'found', invariants: [noTermThree],
        scenarios: [{ ...scenarioNamed('calm')!, name: 'quiet' }],
      });`;
    writeFileSync(join(directory, 'configured', 'raft-sim.config.ts'), text);
  });

  test('is found from a subfolder, and sets the peer, the options and the failure directory', async () => {
    const { out, code } = await runBelow('fuzz', '--seeds', '1..60', '--end-to-end', '--no-shrink');
    expect(out).toContain('VIOLATION of No Term Three');
    expect(out).toContain('Disabled   Election Safety, Log Matching, Vote Once;');
    expect(out).toContain('../found/no-term-three-');
    expect(code).toBe(1);
    const again = join('..', 'found', firstFailure('configured/found'));
    const replayed = await runBelow('replay', again);
    expect([replayed.code, replayed.out]).toEqual([1, expect.stringContaining('reproduced: ')]);
  });

  test('is overridden by the command line, and adds names that flags can use', async () => {
    const { out, code } = await runBelow(
      'replay',
      '1',
      '--scenario',
      'quiet',
      '--peer',
      '../../peer.ts',
    );
    expect([code, out]).toEqual([0, expect.stringContaining('scenario quiet')]);
  });

  test('with an unknown field is rejected', async () => {
    writeFileSync(join(folder, 'bad.ts'), 'export default { invariant: [] };\n');
    const { err, code } = await runBelow('list', '--config', 'bad.ts');
    expect(err).toContain('bad.ts: at invariant: found an unknown field');
    expect(err).toContain("Did you mean 'invariants'?");
    expect(code).toBe(3);
  });
});
