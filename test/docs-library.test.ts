/** Runs the programs of docs/library.md, each in a process of its own, and compares what they print. */
import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { transform } from 'esbuild';
import { PACKAGE } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { ciTest } from './tiered-test.ts';

interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as Manifest;

/** The sources behind each entry of the package, by the name that users import. */
const entries = Object.entries(exports).flatMap(([name, target]) => {
  if (typeof target === 'string') return [];
  const source = target.default.replace('./dist/', '').replace(/\.js$/, '.ts');
  return [[`raft-sim${name.slice(1)}`, resolve(source)] as const];
});

const page = readFileSync('docs/library.md', 'utf8');
const programs = [
  ...page.matchAll(/^## (.+)\n[\s\S]*?```ts\n([\s\S]*?)```\n\n```text\n([\s\S]*?)```/gm),
].map(([, title, code, shown], i) => ({
  title: title!,
  code: code!,
  shown: shown!,
  name: `library-${i}`,
}));

const directory = temporaryFolder();

beforeAll(async () => {
  symlinkSync(resolve('scenarios'), join(directory, 'scenarios'));
  for (const { code, name } of programs) {
    const { code: program } = await transform(code, { loader: 'ts' });
    writeFileSync(join(PACKAGE, `${name}.js`), program);
  }
});

ciTest.each(programs)('$title', ({ name, shown }) => {
  const path = join(PACKAGE, `${name}.js`);
  const env = { PATH: process.env['PATH'], NO_COLOR: '1' };
  expect(execFileSync(process.execPath, [path], { cwd: directory, env, encoding: 'utf8' })).toBe(
    shown,
  );
});

test('the reference covers every entry', () => {
  const { entryPoints } = JSON.parse(readFileSync('typedoc.json', 'utf8')) as {
    readonly entryPoints: readonly string[];
  };
  const sources = entries.map(([, path]) => path);
  expect(entryPoints.map((path) => resolve(path)).toSorted()).toEqual(sources.toSorted());
});

/** What runs guests of its own needs files beside it: see host/hosted-peer.ci.test.ts. */
const ELSEWHERE = ['raft-sim/host', 'raft-sim/property/jest'];

test('every entry has a program', () => {
  const imported = programs.map(({ code }) => code).join('');
  const named = entries.filter(([name]) => !imported.includes(`from '${name}'`));
  expect(named.map(([name]) => name)).toEqual(ELSEWHERE);
});
