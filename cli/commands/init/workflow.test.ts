/** What the generated workflow says. test/installed/workflow.ci.test.ts runs it. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { createLinter } from 'actionlint';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { stepsOf } from '../../../test/workflow.ts';
import { TEMPLATES } from './templates.ts';

const WORKFLOW = '.github/workflows/raft.yml';

/** Runs `init` in `directory` of a repository that has `files`. */
async function initIn(kind: string, directory: string, files: Record<string, string> = {}) {
  const root = temporaryFolder();
  for (const [name, text] of Object.entries({ '.git/HEAD': '', ...files })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  expect((await run('init', kind, '--directory', join(root, directory))).code).toBe(0);
  return { root, read: (name: string) => readFileSync(join(root, name), 'utf8') };
}

const EXISTING = JSON.stringify({ type: 'commonjs', scripts: { test: 'jest', simulate: 'mine' } });

test.each(TEMPLATES.flatMap((kind) => [[kind, '{}'] as const, [kind, EXISTING] as const]))(
  '%s beside %s: every peer gets a campaign, within a time limit',
  async (kind, manifest) => {
    const { root, read } = await initIn(kind, '.', { 'package.json': manifest });
    const { scripts } = JSON.parse(read('package.json'));
    const commands = stepsOf(read(WORKFLOW)).map(({ command }) => scripts[command.slice(8)] ?? '');
    const campaigns = commands.filter((command) => /^raft-sim (?:fuzz|lab) /.test(command));
    const sources = readdirSync(root).filter((name) => /\.m?ts$/.test(name));
    const config = sources.find((name) => name.startsWith('raft-sim.config'))!;
    const fuzzed = campaigns.map((command) => /--peer (\S+)/.exec(command)?.[1] ?? config);
    const peers = sources.filter(
      (name) =>
        /^export .*\b(?:hostRaft|\w+Peer)\b[(<]/m.test(read(name)) &&
        !read(config).includes(`'./${name}'`),
    );
    expect(fuzzed.toSorted()).toEqual([config, ...peers].toSorted());
    expect(read(WORKFLOW)).toMatch(/^ {4}timeout-minutes: \d+$/m);
    expect(read(WORKFLOW).includes('setup-go')).toBe(existsSync(join(root, 'go.mod')));
  },
);

test('for a subfolder, it is at the root and works in that folder', async () => {
  const { root, read } = await initIn('class', 'packages/raft');
  expect(existsSync(join(root, 'packages/raft/.github'))).toBe(false);
  const steps = stepsOf(read(WORKFLOW));
  expect([steps[0]!.command, steps.at(-1)!.command]).toEqual(['npm ci', 'npm run test']);
  expect(new Set(steps.map(({ directory }) => directory))).toEqual(new Set(['packages/raft']));
  expect(read(WORKFLOW)).toContain(' path: packages/raft/failures\n');
});

ciTest.each(['${{ github.sha }}', 'a${{b', "$${{{ '${{"])(
  'the folder %s stays text',
  async (name) => {
    const { read } = await initIn('pure', `${name}/sim`, { [`${name}/package-lock.json`]: '' });
    expect((await createLinter())(read(WORKFLOW), 'raft.yml')).toEqual([]);
    const dollar = "${{ '$' }}";
    expect(new Set(read(WORKFLOW).match(/\$\{\{.*?(?:\}\}|$)/gm))).toEqual(
      new Set([dollar, '${{ !cancelled() }}']),
    );
    const folders = stepsOf(read(WORKFLOW)).map(({ directory }) =>
      directory.split(dollar).join('$'),
    );
    expect(new Set(folders)).toEqual(new Set([name, `${name}/sim`]));
  },
);

test('the campaigns run even if the type check or a test has failed', async () => {
  const { read } = await initIn('class', '.');
  const campaigns = stepsOf(read(WORKFLOW)).filter(({ command }) => command.includes('simulate'));
  expect(campaigns.map(({ condition }) => condition)).toEqual(Array(3).fill('${{ !cancelled() }}'));
});

test('it first installs the enclosing projects, each with its package manager', async () => {
  const locks = { 'package-lock.json': '', 'a/b/yarn.lock': '' };
  const { read } = await initIn('pure', 'a/b/#1: c', locks);
  expect(stepsOf(read(WORKFLOW)).slice(0, 4)).toEqual([
    { directory: '.', command: 'npm ci' },
    { directory: 'a/b', command: 'corepack enable && yarn install --frozen-lockfile' },
    { directory: 'a/b/#1: c', command: expect.stringContaining('if [ -f yarn.lock ]') },
    { directory: 'a/b/#1: c', command: 'yarn run typecheck' },
  ]);
});

test.each([
  ['file:vendor/raft-sim.tgz', 'file:../../vendor/raft-sim.tgz'],
  ['git+file:///raft-sim', 'git+file:///raft-sim'],
])('a project takes raft-sim from where the enclosing one does: %s', async (given, expected) => {
  const manifest = JSON.stringify({ dependencies: { 'raft-sim': given } });
  const { read } = await initIn('class', 'packages/raft', { 'package.json': manifest });
  const { devDependencies } = JSON.parse(read('packages/raft/package.json'));
  expect(devDependencies['raft-sim']).toBe(expected);
});

test("it replaces none of the user's workflows", async () => {
  const mine = { [WORKFLOW]: 'mine', '.github/workflows/raft-2.yml': 'mine too' };
  const { read } = await initIn('pure', 'sim', mine);
  for (const [name, text] of Object.entries(mine)) expect(read(name)).toBe(text);
  expect(stepsOf(read('.github/workflows/raft-3.yml'))[0]!.directory).toBe('sim');
});
