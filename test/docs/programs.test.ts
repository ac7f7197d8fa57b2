/** Runs the manual's programs, each in a separate process, and compares what they print. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { transform } from 'esbuild';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { PAGES, read } from './pages.ts';
import { ciTest } from '../tiered-test.ts';
import { runInFolder } from '../command-in-folder.ts';

interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as Manifest;

/** The names that users import. */
const entries = Object.entries(exports).flatMap(([name, target]) =>
  typeof target === 'string' ? [] : [`raft-sim${name.slice(1)}`],
);

const onPages = PAGES.flatMap((page) =>
  [...read(page).matchAll(/```ts\n((?:(?!```)[\s\S])*)```\n\n```text\n([\s\S]*?)```/g)].map(
    ([, code, shown], i) => ({ code: code!, shown: shown!, name: `${basename(page, '.md')}-${i}` }),
  ),
);

/** Each of these files ends with a comment that has its output. A configuration prints nothing. */
const inFiles = globSync('examples/programs/*.ts', { exclude: ['**/*.config.ts'] }).map((path) => {
  const [code, output] = read(path).split('// Output:\n');
  return { code: code!, shown: output!.replaceAll(/^\/\/ /gm, ''), name: basename(path, '.ts') };
});

const programs = [...onPages, ...inFiles];

const directory = temporaryFolder();

beforeAll(async () => {
  symlinkSync(resolve('scenarios'), join(directory, 'scenarios'));
  for (const { code, name } of programs) {
    const { code: program } = await transform(code, { loader: 'ts' });
    writeFileSync(join(PACKAGE, `${name}.js`), program);
  }
});

ciTest.each(programs)('$name', expectOutput);

function expectOutput({ name, shown }) {
  const path = join(PACKAGE, `${name}.js`);
  const env = { PATH: process.env['PATH'], NO_COLOR: '1' };
  expect(execFileSync(process.execPath, [path], { cwd: directory, env, encoding: 'utf8' })).toBe(
    shown,
  );
}

test('the reference covers every entry', () => {
  const page = read('docs/reference/api.md');
  const missing = entries.filter((name) => !page.includes(`\n## \`${name}\`\n`));
  // Only Jest imports the preset.
  expect(missing).toEqual(['raft-sim/jest-preset']);
});

test('the tutorial shows the adapter that init writes', () => {
  const code = read('examples/class/adapter.ts').replace(/^.*\n/, '');
  expect(read('docs/class-tutorial.md')).toContain(code);
});

test("the tutorial shows the `execute` of the store's adapter", () => {
  const [, execute] = /```text\n(async execute[^`]*)```/.exec(read('docs/class-tutorial.md'))!;
  expect(read('examples/class/store-adapter.ts').replaceAll(/^ {4}/gm, '')).toContain(execute);
});

/** These need other files or a test runner; the tests of host/ and of the examples cover them. */
const ELSEWHERE = ['raft-sim/host', 'raft-sim/property/jest', 'raft-sim/jest-preset'];

test('every entry has a program', () => {
  const imported = programs.map(({ code }) => code).join('');
  const named = entries.filter((name) => !imported.includes(`from '${name}'`));
  expect(named).toEqual(ELSEWHERE);
});

ciTest('the custom invariant of the reference can fail a campaign', async () => {
  const cwd = temporaryFolder();
  copyFileSync('examples/programs/few-elections.config.ts', join(cwd, 'raft-sim.config.ts'));
  expect(await runInFolder(['fuzz', '--seeds', '1..20', '--no-shrink'], { cwd })).toMatchObject({
    code: 1,
    out: expect.stringMatching(/Few Elections.*was elected in term/s),
  });
});
