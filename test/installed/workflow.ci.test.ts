/** Follows the manual in a repository, and runs the generated workflow in a fresh clone of it. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { createLinter } from 'actionlint';
import { read } from '../docs/pages.ts';
import { describeWithHashicorp, etcdTest } from '../go-libraries/tools.ts';
import { foundBy } from '../found-seed.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { stepsOf } from '../workflow.ts';
import { shortenProperties, tarball, User } from './installed.ts';

/** The commands of a page that install packages or write the project. */
function setUpIn(page: string, kind: string): string[] {
  const text = read(page);
  const end = text.indexOf('```', text.search(/^npx .*raft-sim init /m));
  const commands = text.slice(0, end).match(/^(?:npm install|npx .*raft-sim init )\S*.*/gm)!;
  return commands.map((command) => command.replace(/(?<= init )\S+/, kind));
}

/** Runs `commands` in `folder` of a repository that has `files`, and returns a clone of the result. */
function cloneAfter(commands: string[], folder: string, files: Record<string, string> = {}) {
  const user = new User(temporaryFolder());
  const cwd = join(user.folder, folder);
  mkdirSync(cwd, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(user.folder, name), text);
  const packed = tarball();
  copyFileSync(packed, join(cwd, basename(packed)));
  user.succeed('git init -q');
  for (const command of commands) user.succeed(command, cwd);
  shortenProperties(cwd);
  user.succeed('git add . && git -c user.name=test -c user.email=test@example.com commit -qm all');
  const clone = new User(temporaryFolder());
  clone.succeed(`git clone -q ${user.folder} .`);
  return clone;
}

/**
 * Runs the workflow's commands, and returns the first that fails, with its output. Each
 * campaign gets `flags`.
 */
async function failureOfWorkflow(clone: User, only = /^/, flags = '--seeds 1..2 --jobs 1') {
  const workflow = readFileSync(join(clone.folder, '.github/workflows/raft.yml'), 'utf8');
  expect((await createLinter())(workflow, 'raft.yml')).toEqual([]);
  for (const { command, directory } of stepsOf(workflow)) {
    if (!only.test(command)) continue;
    const seeds = command.includes('simulate') ? ` -- ${flags}` : '';
    const line = `export GITHUB_ACTIONS=true; ${command}${seeds}`;
    const { status, stdout, stderr } = clone.run(line, join(clone.folder, directory));
    if (status !== 0) return { command, status, output: stdout + stderr };
  }
  return null;
}

/** The user's own code is compiled with the generated options as soon as an adapter imports it. */
const ORDINARY_TYPESCRIPT = `
import { Entry } from './raft';
export enum Role { Follower, Leader }
export class Log {
  constructor(private readonly entries: Entry[]) {}
  first(): Entry { return this.entries[0]; }
}`;

test('in a subfolder of a project, it passes, and then points at a bug in the store', async () => {
  const files = { 'package.json': '{ "private": true }', '.gitignore': 'node_modules\n' };
  const clone = cloneAfter(setUpIn('docs/class-tutorial.md', 'class'), 'packages/raft', files);
  writeFileSync(join(clone.folder, 'packages/raft/log.ts'), ORDINARY_TYPESCRIPT);
  expect(await failureOfWorkflow(clone)).toBeNull();

  // A write of unknown outcome is reported as refused, which the property test seldom notices.
  const store = join(clone.folder, 'packages/raft/store.ts');
  const call = 'await this.raft.propose({ key, value })';
  writeFileSync(store, readFileSync(store, 'utf8').replace(call, `${call}.catch(() => false)`));
  const { failure } = await foundBy('a write of unknown outcome', 200, async (first, last) => {
    const failed = await failureOfWorkflow(
      clone,
      /simulate:store/,
      `--seeds ${first}..${last} --jobs 1 --no-shrink`,
    );
    return failed && { failure: failed, seed: Number(/adaptive-5:(\d+)/.exec(failed.output)![1]) };
  });
  expect(failure).toEqual({
    command: 'npm run simulate:store',
    status: 1,
    output: expect.stringMatching(/^::error file=packages\/raft\/store-adapter\.ts,line=\d+,/m),
  });
});

async function expectLibraryToPass(kind: string): Promise<User> {
  const clone = cloneAfter(setUpIn('docs/go-libraries.md', kind), '.');
  expect(await failureOfWorkflow(clone)).toBeNull();
  return clone;
}

describe('with Go', () => {
  etcdTest('it passes for etcd/raft, and a bug that ships with the package replays', async () => {
    const clone = await expectLibraryToPass('etcd');
    const bug = 'node_modules/raft-sim/examples/etcd/bugs/pre-vote-in-term-zero.json';
    const { status, stdout } = clone.run(`npx --no -- raft-sim replay ${bug}`);
    expect([status, stdout]).toEqual([1, expect.stringContaining('raft.go:532')]);
    expect(stdout).toMatch(/raft\.go:1261\s+in\s+\(\*raft\)\.Step/);
  });

  describeWithHashicorp('hashicorp/raft', () => {
    test('it passes', async () => void (await expectLibraryToPass('hashicorp')));
  });
});
