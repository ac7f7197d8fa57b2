/** The built program on files as users have them: oversized, with CRLF, or in awkward folders. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { edit } from '../test/journals.ts';
import { MAIN, runProgramAlone, type Ended } from '../test/program.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';

const SCHEDULE = resolve('test/compatibility/stored/f7a05a6/shrunk.json');

/** Returns a function that runs a command line in `cwd`. */
function programIn(cwd: string): (words: string) => Promise<Ended> {
  return (words) => runProgramAlone(words.split(' '), { cwd });
}

test.each([
  ['{}', 20_000_000, 'too many values'],
  ['{"do":"apply","node":1}', 2_000_000, '--max-old-space-size='],
])('the decision %s, %d times, is rejected with a heap of 512 MB', (item, count, words) => {
  const path = join(temporaryFolder(), 'x.json');
  const items = `${item},`.repeat(count);
  writeFileSync(path, readFileSync(SCHEDULE, 'utf8').replace('"decisions": [', `$&${items}`));
  const { status, stderr } = spawnSync(process.execPath, [
    '--max-old-space-size=512',
    MAIN,
    'replay',
    path,
  ]);
  expect([status, stderr.toString()]).toEqual([3, expect.stringContaining(words)]);
});

test('a file sent to stdout is not mixed with the report', async () => {
  const cwd = temporaryFolder();
  const { code, out, err } = await programIn(cwd)(
    'coverage --scenario calm --servers 1 --seeds 1 --jobs 1 --json -',
  );
  expect([code, JSON.parse(out), readdirSync(cwd)]).toMatchObject([0, { runs: 1 }, []]);
  expect(err).toContain('seeds 1..1: 1 run');
});

test('a throw keeps its line in a folder with spaces and parentheses', async () => {
  const cwd = join(realpathSync(temporaryFolder()), 'my copy (1) é');
  mkdirSync(cwd);
  const source = `import { raft } from 'raft-sim';
export default { ...raft, step() {
  throw new Error('no');
} };`;
  writeFileSync(join(cwd, 'peer.ts'), source);
  const { out } = await programIn(cwd)('replay 1 --servers 1 --peer peer.ts');
  expect(out.replaceAll(/\s+/g, ' ')).toContain(', at peer.ts:3:9');
});

test("a result with the user's invariant is replaced, merges and continues, whatever the line ends", async () => {
  const cwd = temporaryFolder();
  const program = programIn(cwd);
  const source = `import { defineConfig, invariant, raft } from 'raft-sim';
const rule = { name: 'My Rule', kind: 'local', statement: 'Holds.', source: 'me', breaches: {} };
export default defineConfig({ peer: raft, invariants: [invariant({ ...rule, onVote: () => null })] });
`;
  const withCrlf = source.replaceAll('\n', '\r\n');
  const fuzz = 'fuzz --strategy uniform --servers 3 --jobs 1';
  const shard = `${fuzz} --seeds 1..4 --shard 1/1`;
  writeFileSync(join(cwd, 'raft-sim.config.ts'), source);
  expect((await program(shard)).code).toBe(0);
  writeFileSync(join(cwd, 'raft-sim.config.ts'), withCrlf);
  expect((await program(shard)).err).toContain('a completed result is not reused');

  // Released versions hashed the bytes.
  const released = createHash('sha256').update(`raft-sim.config.ts\0${withCrlf}`).digest('hex');
  const [name, ...others] = readdirSync(join(cwd, 'results'));
  expect(others).toEqual([]);
  edit(join(cwd, 'results', name!), ['peer', 'code'], released.slice(0, 16));
  expect((await program('merge results')).code).toBe(0);
  expect((await program(`${fuzz} --since results --time 1ms`)).err).toContain('from seed 5');
});
