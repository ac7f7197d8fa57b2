/**
 * Checks that the example CI configurations are valid, and runs their commands with short time
 * limits.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { createLinter } from 'actionlint';
import { runIn } from './command-line.ts';
import { MAIN } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { withoutSpeed } from './timeless.ts';
import { runInFolder } from './command-in-folder.ts';

const read = (name: string): string => readFileSync(join('examples/ci', name), 'utf8');

/** The commands of a file, with the CI service's variables substituted. */
function commandsOf(name: string, part: number): string[][] {
  const text = read(name)
    .replaceAll('${{ github.sha }}', '4f2a91c')
    .replaceAll('$CI_COMMIT_SHA', '4f2a91c')
    .replaceAll('${{ matrix.part }}', String(part))
    .replaceAll(/--time [0-9]+[mh]/g, '--time 1s')
    .replaceAll('1..10000000', '1..16');
  const commands = text.matchAll(/^ *[^#\n]*\bnpx --no raft-sim (.*?)(?: \|\| true)?$/gm);
  return [...commands].map(([, words]) => words!.split(' '));
}

/** Selects the nightly commands, which keep their results, or the per-commit ones. */
function isNightly(command: readonly string[]): boolean {
  return command.includes('campaigns');
}

test.each([
  ['github.yml', {}, 4],
  ['gitlab.yml', { CI_NODE_INDEX: 'PART', CI_NODE_TOTAL: '4' }, 4],
  ['kubernetes.yml', { JOB_COMPLETION_INDEX: 'PART' }, 16],
])('%s', async (name, variables, parts) => {
  const folder = temporaryFolder();
  const inFolder = (word: string): string =>
    /^\/?(?:results|report)\b/.test(word)
      ? join(folder, word)
      : word.replace('junit=', `junit=${folder}/`);
  const results = join(folder, 'results');
  for (let part = 1; part <= parts; part++) {
    const number = name === 'kubernetes.yml' ? part - 1 : part;
    const own = Object.entries(variables).map(([key, value]) => [
      key,
      value.replace('PART', String(number)),
    ]);
    jest.replaceProperty(process, 'env', { ...process.env, ...Object.fromEntries(own) });
    const [fuzz] = commandsOf(name, part).filter((command) => !isNightly(command));
    const where = fuzz!.includes('--results') ? [] : ['--results', results];
    // Each shard gets one run, however slow the machine is.
    const limit = fuzz!.includes('--time') ? ['--time', '10m', '--runs', String(parts)] : [];
    const { code, err } = await runIn(
      {},
      ...fuzz!.map((word) => inFolder(word)),
      ...where,
      ...limit,
    );
    expect([code, err.includes('E_')]).toEqual([0, false]);
  }
  jest.restoreAllMocks();
  const [, merge = ['merge', 'results']] = commandsOf(name, 1).filter((each) => !isNightly(each));
  const { code, printed } = await runIn({}, ...merge.map((word) => inFolder(word)));
  expect([code, printed]).toEqual([0, expect.stringContaining('PASS: no invariant was violated')]);
});

test.each(['github-nightly.yml', 'gitlab.yml'])('%s, two nights', async (name) => {
  const folder = temporaryFolder();
  const commands = commandsOf(name, 1)
    .filter(isNightly)
    .map((command) =>
      command.map((word) => word.replace(/^(?=(?:campaigns|site|public)\b)/, `${folder}/`)),
    );
  expect(commands.map(([first]) => first)).toEqual(['fuzz', 'trends']);
  const said: string[] = [];
  for (const command of [...commands, ...commands]) {
    const { code, err } = await runIn({}, ...command);
    expect(code).toBe(0);
    said.push(err);
  }
  expect(said[2]).toContain('(earlier seeds were tested with the same code)');
  const [, , , page] = commands[1]!;
  expect(readFileSync(page!, 'utf8')).toContain('No violation in ');
});

test.each(['github.yml', 'github-nightly.yml'])('%s passes its linter', async (name) => {
  const lint = await createLinter();
  const text = read(name);
  expect(lint(text, name)).toEqual([]);
  expect(lint(text.replace('runs-on:', 'runs-in:'), name)).not.toEqual([]);
});

const hasParallel = spawnSync('parallel', ['--version']).status === 0;
if (hasParallel) {
  test('parallel.sh gives the same result as a single machine', async () => {
    const folder = temporaryFolder();
    const bin = join(folder, 'bin');
    mkdirSync(bin);
    const program = `#!/bin/sh\nshift 2\nexec '${process.execPath}' '${MAIN}' "$@"\n`;
    writeFileSync(join(bin, 'npx'), program, { mode: 0o755 });
    const { TMPDIR } = process.env;
    const PATH = `${bin}:${process.env['PATH']}`;
    const { status, stdout } = spawnSync('bash', [resolve('examples/ci/parallel.sh')], {
      cwd: folder,
      env: { PATH, HOME: folder, TMPDIR, NO_COLOR: '1', PARTS: '2', SEEDS: '1..12' },
      encoding: 'utf8',
    });
    const alone = await runInFolder(
      ['fuzz', '--scenario', 'adaptive-5', '--seeds', '1..12', '--verbose'],
      { cwd: folder },
    );
    const merged = await runInFolder(['merge', 'results', '--verbose'], { cwd: folder });
    expect([status, stdout]).toEqual([0, expect.stringContaining('12 runs')]);
    expect(withoutSpeed(merged.out)).toBe(withoutSpeed(alone.out));
  });
} else test.todo('parallel.sh, as GNU parallel is not on this machine');
