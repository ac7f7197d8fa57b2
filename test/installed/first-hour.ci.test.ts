/** The first commands, with the packed package installed in an empty folder. */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { newUser, type User } from './installed.ts';

let user: User;
let folder: string;

beforeAll(() => {
  user = newUser();
  ({ folder } = user);
  user.succeed('npx --no raft-sim init pure');
  // Link the development dependencies, to avoid downloading them again.
  for (const name of ['typescript', '@types', 'tsx']) {
    symlinkSync(resolve('node_modules', name), join(folder, 'node_modules', name));
  }
});

test('fuzz finds the planted bug, and shrink minimises it', () => {
  const { status, stdout } = user.run('npx --no raft-sim fuzz');
  expect(status).toBe(1);
  expect(stdout).toMatch(/VIOLATION of Vote Once \(local\) in seed adaptive-5:\d\n/);
  const [file] = readdirSync(join(folder, 'failures')).filter((name) => name.endsWith('.json'));
  expect(user.succeed(`npx --no raft-sim shrink failures/${file}`)).toContain('3 steps, 2 servers');
});

test('every entry of the package loads without fast-check, except that for property tests', () => {
  const text = readFileSync(resolve('package.json'), 'utf8');
  const { exports } = JSON.parse(text) as { readonly exports: object };
  const entries = Object.keys(exports).filter((name) => !/property|json|preset/.test(name));
  expect(entries.length).toBeGreaterThan(5);
  const names = entries.map((name) => `import 'raft-sim${name.slice(1)}';`);
  writeFileSync(join(folder, 'all.mjs'), names.join('\n'));
  user.succeed('node all.mjs');
});

test('Node loads one copy for `import` and `require`', () => {
  const script = `for (const name of ['raft-sim', 'raft-sim/raft'])
    import(name).then(({ raft }) => console.log(raft === require(name).raft));`;
  writeFileSync(join(folder, 'both.cjs'), script);
  expect(user.succeed('node both.cjs')).toBe('true\ntrue\n');
});

test('fuzz() in a script names the function that acted', () => {
  const script = `import { fuzz } from 'raft-sim'; import { raft } from './peer.ts';
    console.log(fuzz(raft).summary);`;
  writeFileSync(join(folder, 'script.mjs'), script);
  expect(user.succeed('node script.mjs')).toMatch(/ vote raft\.ts:\d+/);
});

test('the skeleton of the lab compiles, and fails the lab until it is written', () => {
  const lab = join(folder, 'lab');
  user.succeed('npx --no raft-sim init lab --directory lab');
  user.succeed('node ../node_modules/typescript/bin/tsc', lab);
  const { status, stdout } = user.run('npx --no raft-sim lab 2A', lab);
  expect([status, stdout]).toEqual([1, expect.stringContaining('expected a leader, found none')]);
});

test('a CommonJS project keeps working, and can run the template', () => {
  symlinkSync(resolve('node_modules/fast-check'), join(folder, 'node_modules/fast-check'));
  const old = join(folder, 'old');
  mkdirSync(old);
  writeFileSync(join(old, 'package.json'), '{"name":"old","main":"a.js"}');
  writeFileSync(join(old, 'a.js'), 'require("fs")');
  user.succeed('npx --no raft-sim init pure', old);
  user.succeed('node a.js && node ../node_modules/typescript/bin/tsc', old);
  const { stdout } = user.run('npm test', old);
  expect(stdout).toMatch(/pass 1\n.*fail 1\n/);
  for (const row of [/Replay +(npx .*)/, /Original +(npx .*)/]) {
    expect(user.run(row.exec(stdout)![1]!, old)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('VIOLATION of Vote Once'),
    });
  }
  expect(user.run('npx --no raft-sim fuzz', old).status).toBe(1);
});
