/** From nothing to a bug that is found, with the package as users get it: packed, and installed into an empty folder. */
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, jest, test } from '@jest/globals';
import { newUser, type User } from './installed.ts';

jest.setTimeout(600_000);

let user: User;
let folder: string;

/** Node 20 runs no TypeScript. */
const NODE_24 = 'npx --offline -y -p node@24 --';

beforeAll(async () => {
  user = await newUser();
  ({ folder } = user);
  user.succeed('npx --no raft-sim init pure');
  // The compiler is the same; to install it once more takes a download.
  for (const name of ['typescript', '@types']) {
    symlinkSync(resolve('node_modules', name), join(folder, 'node_modules', name));
  }
});

test('fuzz finds the planted mistake, and shrink tells it', () => {
  const { status, stdout } = user.run('npx --no raft-sim fuzz');
  expect(status).toBe(1);
  expect(stdout).toContain('VIOLATION of Vote Once (local) in seed 2,');
  const [file] = readdirSync(join(folder, 'failures'));
  expect(user.succeed(`npx --no raft-sim shrink failures/${file}`)).toContain(
    '3 decisions, 2 servers',
  );
});

test('the first test passes, and the compiler has nothing to say', () => {
  user.succeed('node node_modules/typescript/bin/tsc');
  const { scripts } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  expect(user.succeed(`${NODE_24} ${scripts['test']!}`)).toMatch(/pass 1\n/);
});

test('every entry of the package loads without fast-check, except that for property tests', () => {
  const text = readFileSync(resolve('package.json'), 'utf8');
  const { exports } = JSON.parse(text) as { readonly exports: object };
  const entries = Object.keys(exports).filter((name) => !/property|json/.test(name));
  expect(entries.length).toBeGreaterThan(5);
  const names = entries.map((name) => `import 'raft-sim${name.slice(1)}';`);
  writeFileSync(join(folder, 'all.mjs'), names.join('\n'));
  user.succeed('node all.mjs');
});

test('a failure that is saved has a test, which fails until the mistake is gone', () => {
  const [file] = readdirSync(join(folder, 'failures')).filter((name) =>
    name.endsWith('.shrunk.json'),
  );
  user.succeed(`npx --no raft-sim save failures/${file} --as two-votes`);
  const saved = `${NODE_24} node --test scenarios/regressions/two-votes.test.ts`;
  expect(user.run(saved).stdout).toContain('violation of Vote Once');
  const path = join(folder, 'raft.ts');
  const text = readFileSync(path, 'utf8');
  const corrected = text
    .replace('// const isFree', 'const isFree')
    .replace('const isFree = true;', '');
  expect(corrected).toContain('  const isFree = state.votedFor');
  writeFileSync(path, corrected);
  user.succeed(saved);
  expect(user.succeed('npx --no raft-sim fuzz --seeds 1..500')).toContain('PASS');
});

test('the skeleton of the lab compiles, and fails the lab until it is written', () => {
  const lab = join(folder, 'lab');
  user.succeed('npx --no raft-sim init lab --directory lab');
  user.succeed('node ../node_modules/typescript/bin/tsc', lab);
  const { status, stdout } = user.run('npx --no raft-sim lab 2A', lab);
  expect([status, stdout]).toEqual([1, expect.stringContaining('expected a leader, found none')]);
});
