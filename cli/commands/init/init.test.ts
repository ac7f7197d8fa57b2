import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { runProgramAlone } from '../../../test/program.ts';
import { hasPython } from '../../../test/python.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { TEMPLATES } from './templates.ts';

const FILES = [
  '.github/workflows/raft.yml',
  'package.json',
  'raft-sim.config.ts',
  'raft.test.ts',
  'raft.ts',
  'run-tests.mjs',
  'tsconfig.json',
];

interface PackageJson {
  readonly type?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

function packageOf(folder: string): PackageJson {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as PackageJson;
}

test.each(TEMPLATES)('%s: writes a project into a new folder', async (kind) => {
  const folder = join(temporaryFolder(), 'new');
  const { code, out } = await run('init', kind, '--directory', folder);
  expect(code).toBe(0);
  const files = FILES.map((file) =>
    kind === 'lab-go' && file === 'raft.ts' ? 'raft/raft.go' : file,
  );
  for (const file of files) expect(out).toContain(`Wrote      ${join(folder, file)}\n`);
  for (const file of files) expect(existsSync(join(folder, file))).toBe(true);
  const [, cd, , pack, install] = out.slice(out.indexOf('\nNext\n') + 1).split('\n');
  expect(cd).toBe(`  cd ${folder}`);
  expect(resolve(folder, pack!.replace('  npm pack ', ''))).toBe(resolve('.'));
  expect(install).toMatch(/^ {2}npm install --save-dev \.\/raft-sim-[\d.]+\.tgz$/);
  expect(packageOf(folder).type).toBe('module');
});

describe.each(hasPython ? ['wasm', 'process'] : ['wasm'])('the %s project', (kind) => {
  ciTest('passes a campaign as it is written', async () => {
    const cwd = temporaryFolder();
    await run('init', kind, '--directory', cwd);
    const { code, out } = await runProgramAlone(['fuzz', '--seeds', '1..8', '--jobs', '1'], {
      cwd,
    });
    expect([code, out]).toEqual([0, expect.stringContaining('PASS')]);
  });
});

test('a module is copied byte for byte, also into a CommonJS project', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'package.json'), '{"type":"commonjs"}');
  await run('init', 'wasm', '--directory', folder);
  const module = readFileSync(join(folder, 'raft.wasm'));
  expect(module.equals(readFileSync('cli/templates/wasm/raft.wasm'))).toBe(true);
  expect(readdirSync(folder)).toEqual(expect.arrayContaining(['raft.mts', 'raft_sim.h']));
});

test('the files of a class refer to each other, also in a CommonJS project', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'package.json'), '{"type":"commonjs"}');
  await run('init', 'class', '--directory', folder);
  const files = readdirSync(folder).filter((name) => name.endsWith('.mts'));
  const named = files.flatMap(
    (name) => readFileSync(join(folder, name), 'utf8').match(/(?<='\.\/)[^']+/g) ?? [],
  );
  expect(new Set(named)).toEqual(new Set(['adapter.mts', 'peer.mts', 'raft.mts']));
  expect(files).toEqual(expect.arrayContaining(named));
  expect(packageOf(folder).devDependencies).toHaveProperty('fast-check');
});

test('replaces no file: names all conflicts, and writes nothing', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'raft.ts'), 'mine');
  mkdirSync(join(folder, 'tsconfig.json'));
  writeFileSync(join(folder, 'package.json'), '{"type":"module","scripts":{"test":"jest"}}');
  const { code, err } = await run('init', 'pure', '--directory', folder);
  expect(code).toBe(2);
  for (const name of ['raft.ts', 'tsconfig.json', 'package.json (scripts.test)']) {
    expect(err).toContain(join(folder, name));
  }
  expect(readdirSync(folder).toSorted()).toEqual(['package.json', 'raft.ts', 'tsconfig.json']);
  expect(readFileSync(join(folder, 'raft.ts'), 'utf8')).toBe('mine');
  expect(packageOf(folder)).toEqual({ type: 'module', scripts: { test: 'jest' } });
});

describe('an existing package.json', () => {
  test('may start with a byte order mark', async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'package.json'), '\uFEFF{\r\n  "name": "x"\r\n}\r\n');
    expect((await run('init', 'pure', '--directory', folder)).code).toBe(0);
    expect(packageOf(folder)).toMatchObject({ name: 'x', type: 'module' });
  });

  test('keeps its fields, and gains the missing ones', async () => {
    const folder = temporaryFolder();
    const theirs = {
      name: 'theirs',
      scripts: { build: 'make' },
      dependencies: { 'raft-sim': 'file:raft-sim.tgz' },
      devDependencies: { typescript: '~5.9.0' },
    };
    writeFileSync(join(folder, 'package.json'), JSON.stringify(theirs));
    const { out } = await run('init', 'pure', '--directory', folder);
    expect(out).not.toContain('npm pack');
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(/ Updated .* type, scripts.raft-sim, .*\.tsx Next/);
    expect(packageOf(folder)).toMatchObject({ ...theirs, type: 'module' });
    expect(packageOf(folder).scripts).toHaveProperty('simulate');
    expect(packageOf(folder).devDependencies).toHaveProperty(['@types/node']);
  });

  test('keeps its type, and loses the placeholder test of npm init', async () => {
    const folder = temporaryFolder();
    const script = 'echo "Error: no test specified" && exit 1';
    writeFileSync(
      join(folder, 'package.json'),
      JSON.stringify({ type: 'commonjs', scripts: { test: script } }),
    );
    expect((await run('init', 'lab', '--directory', folder)).code).toBe(0);
    const scripts = { test: 'node run-tests.mjs' };
    expect(packageOf(folder)).toMatchObject({ type: 'commonjs', scripts });
  });

  test.each([
    ['package.json', '{"name":"old"}', undefined, 'raft.mts'],
    ['../package.json', '{}', undefined, 'raft.mts'],
    ['../package.json', '{"type":"module"}', 'module', 'raft.ts'],
  ])('existing sources keep the module type of %s %s', async (path, text, type, peer) => {
    const folder = join(temporaryFolder(), 'old');
    mkdirSync(join(folder, 'src'), { recursive: true });
    writeFileSync(join(folder, 'src/a.js'), '');
    writeFileSync(join(folder, path), text);
    expect((await run('init', 'pure', '--directory', folder)).code).toBe(0);
    expect(packageOf(folder).type).toBe(type);
    const config = join(folder, peer.replace('raft', 'raft-sim.config'));
    expect(readFileSync(config, 'utf8')).toContain(`from './${peer}'`);
  });

  test.each([
    ['{', 'found no JSON'],
    ['{"scripts":[]}', 'at scripts'],
  ])('%s is an error', async (text, said) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'package.json'), text);
    const { code, err } = await run('init', 'pure', '--directory', folder);
    expect([code, err]).toEqual([3, expect.stringContaining(said)]);
    expect(readdirSync(folder)).toEqual(['package.json']);
  });
});

ciTest('requires a kind when there is no terminal', async () => {
  const { code, err } = await runProgramAlone(['init']);
  expect([code, err]).toEqual([2, expect.stringContaining('expected one of class, pure, lab')]);
});
