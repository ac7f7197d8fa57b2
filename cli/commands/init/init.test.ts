import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'jsonc-parser';
import { testCommand, testFileName } from '../../../campaign/corpus/test-file.ts';
import { run } from '../../../test/command-line.ts';
import { hasPython } from '../../../test/python.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { TEMPLATES } from './templates.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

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

test("the workflow uses the project's package manager", async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'package.json'), '{ "packageManager": "pnpm@9.0.0" }');
  await run('init', 'pure', '--directory', folder);
  const workflow = readFileSync(join(folder, FILES[0]!), 'utf8');
  expect(workflow).toMatch(/pnpm install --frozen-lockfile\n.*pnpm run typecheck\n/);
  expect(workflow).not.toMatch(/\bnpm\b/);
});

test.each([
  [{ '.pnp.cjs': '' }, '^5.9.0'],
  [{ 'package.json': { packageManager: 'yarn@4.9.0' } }, '^5.9.0'],
  [{ 'yarn.lock': '' }, '^5.9.0'],
  [{ '.yarnrc.yml': '# nodeLinker: node-modules\n' }, '^5.9.0'],
  [{ 'yarn.lock': '', '.yarnrc.yml': 'nodeLinker: "node-modules"\n' }, '^7.0.0'],
  [{ 'package-lock.json': {} }, '^7.0.0'],
])('a project below %j gets TypeScript %s', async (files, range) => {
  const folder = join(writeFiles(temporaryFolder(), files), 'raft');
  await run('init', 'class', '--directory', folder);
  expect(packageOf(folder).devDependencies.typescript).toBe(range);
});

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

test.each([
  ['etcd', 'go.etcd.io/raft/v3'],
  ['hashicorp', 'github.com/hashicorp/raft'],
])('%s: writes a Go module with the tested release, unless there is one', async (kind, library) => {
  const folder = temporaryFolder();
  await run('init', kind, '--directory', folder);
  const [pinned] = new RegExp(`${library} v\\S+`).exec(
    readFileSync('test/go-libraries/go.mod', 'utf8'),
  )!;
  expect(readFileSync(join(folder, 'go.mod'), 'utf8')).toContain(pinned);
  expect(readFileSync(join(folder, 'go.sum'), 'utf8')).toContain(pinned);
  const { code, out } = await run('init', kind, '--directory', join(folder, 'within'));
  expect([code, out]).toEqual([0, expect.not.stringContaining('go.mod')]);
});

describe.each(hasPython ? ['wasm', 'process'] : ['wasm'])('the %s project', (kind) => {
  ciTest('passes a campaign as it is written', async () => {
    const cwd = temporaryFolder();
    await run('init', kind, '--directory', cwd);
    const { code, out } = await runInFolder(['fuzz', '--seeds', '1..8', '--jobs', '1'], {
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
  expect(new Set(named)).toEqual(
    new Set(
      [
        'adapter',
        'peer',
        'raft',
        'raft-sim.config',
        'store',
        'store-adapter',
        'store-peer',
        'wal',
        'wal-adapter',
      ].map((name) => `${name}.mts`),
    ),
  );
  expect(files).toEqual(expect.arrayContaining(named));
  expect(packageOf(folder).devDependencies).toHaveProperty('fast-check');
});

test('replaces no file: names all conflicts, and writes nothing', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'raft.ts'), 'mine');
  mkdirSync(join(folder, 'run-tests.mjs'));
  writeFileSync(join(folder, 'tsconfig.json'), '{}');
  const manifest = { type: 'module', scripts: { test: 'jest', 'test:raft-sim': 'mine' } };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  const { code, err } = await run('init', 'pure', '--directory', folder);
  expect(code).toBe(2);
  for (const name of ['raft.ts', 'run-tests.mjs', 'package.json (scripts.test:raft-sim)']) {
    expect(err).toContain(join(folder, name));
  }
  expect(readdirSync(folder).length).toBe(4);
  expect(readFileSync(join(folder, 'tsconfig.json'), 'utf8')).toBe('{}');
  expect(readFileSync(join(folder, 'raft.ts'), 'utf8')).toBe('mine');
  expect(packageOf(folder)).toEqual(manifest);
});

describe('beside another compiler and test runner', () => {
  const scripts = { test: 'jest', typecheck: 'tsc --noEmit' };

  /** Runs `init class` in `directory` of a project, and returns a reader of its files. */
  async function initIn(tsconfig: string, directory: string) {
    const root = temporaryFolder();
    writeFileSync(join(root, 'package.json'), JSON.stringify({ scripts }));
    writeFileSync(join(root, 'tsconfig.json'), tsconfig);
    writeFileSync(join(root, 'base.json'), '{ "exclude": ["old"] }');
    writeFileSync(join(root, 'index.ts'), '');
    const { code, out } = await run('init', 'class', '--directory', join(root, directory));
    expect(code).toBe(0);
    return { root, out, read: (name: string): string => readFileSync(join(root, name), 'utf8') };
  }

  test('scripts, the test and the tsconfig get other names', async () => {
    const tsconfig = '{ "include": ["src"] }';
    const { root, out, read } = await initIn(tsconfig, '.');
    expect(read('tsconfig.json')).toBe(tsconfig);
    expect(packageOf(root).scripts).toMatchObject({
      ...scripts,
      'test:raft-sim': 'node run-tests.mjs',
      'typecheck:raft-sim': 'tsc -p tsconfig.raft-sim.json',
    });
    expect(readdirSync(root).filter((name) => name.includes('.test.'))).toEqual([]);
    expect(read('tsconfig.raft-sim.json')).toContain('"raft.sim.mts"');
    for (const text of [out, read('.github/workflows/raft.yml')]) {
      expect(text).toContain('npm run test:raft-sim\n');
    }
  });

  test('saved regressions get the suffix too', async () => {
    const { root } = await initIn('{}', 'sim');
    expect(testFileName('lost', join(root, 'sim/regressions'), null)).toBe('lost.sim.ts');
  });

  test.each([
    ['{\n  // Mine.\n  "exclude": ["a"] // Too.\n}', 'sim', ['a', 'sim']],
    ['{\n  // Mine.\n  "extends": "./base.json", // Too.\n}', 'sim', ['old', 'sim']],
    ['{ "compilerOptions": { "outDir": "out" } }', 'sim', ['out', 'sim']],
    ['\uFEFF{ "extends": "absent", "include": ["src"] }', 'src/sim', ['src/sim']],
    ['{}', '.', expect.arrayContaining(['adapter.mts', 'raft.sim.mts', 'scenarios/regressions'])],
  ])('%j excludes the files in %s', async (tsconfig, directory, exclude) => {
    const text = (await initIn(tsconfig, directory)).read('tsconfig.json');
    expect(parse(text)).toEqual({ ...parse(tsconfig), exclude });
    expect(text.match(/\/\/.*/g)).toEqual(tsconfig.match(/\/\/.*/g));
  });
});

describe("pure: the project's test runner", () => {
  const JEST = { devDependencies: { jest: '^29.7.0' } };
  const VITEST = { type: 'module', devDependencies: { vitest: '^4.0.0' } };
  const BOTH = { ...VITEST, dependencies: JEST.devDependencies, scripts: { test: 'vitest' } };
  const SWC = { '\\.ts$': '@swc/jest' };
  const OWN_JEST = 'jest --config jest.raft-sim.json';
  const OWN_VITEST = 'vitest run --config vitest.raft-sim.mjs';

  async function initWith(manifest: object, ...files: readonly string[]): Promise<string> {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
    for (const name of files) writeFileSync(join(folder, name), 'mine');
    expect((await run('init', 'pure', '--directory', folder)).code).toBe(0);
    for (const name of files) expect(readFileSync(join(folder, name), 'utf8')).toBe('mine');
    return folder;
  }

  test.each([
    [{}, [], 'node:test', 'raft.test.ts', 'node run-tests.mjs'],
    [JEST, [], '@jest/globals', 'raft.test.ts', 'jest'],
    [{ ...JEST, type: 'commonjs' }, [], '@jest/globals', 'raft.test.ts', 'jest'],
    [JEST, ['a.js'], '@jest/globals', 'raft.sim.ts', OWN_JEST],
    [JEST, ['jest.config.json'], '@jest/globals', 'raft.sim.ts', OWN_JEST],
    [{ ...JEST, jest: {} }, [], '@jest/globals', 'raft.sim.ts', OWN_JEST],
    [{ ...JEST, scripts: { test: 'jest src' } }, [], '@jest/globals', 'raft.sim.ts', OWN_JEST],
    [VITEST, ['a.js'], 'vitest', 'raft.test.ts', 'vitest run'],
    [VITEST, ['vite.config.js'], 'vitest', 'raft.sim.ts', OWN_VITEST],
    [BOTH, [], 'vitest', 'raft.sim.ts', OWN_VITEST],
  ])('%j with %j imports %s in %s', async (manifest, files, runner, name, script) => {
    const folder = await initWith(manifest, ...files);
    expect(readFileSync(join(folder, name), 'utf8')).toContain(` } from '${runner}';`);
    const { scripts } = packageOf(folder);
    expect(scripts!['test:raft-sim'] ?? scripts!['test']).toBe(script);
    expect(existsSync(join(folder, 'run-tests.mjs'))).toBe(runner === 'node:test');
    if (runner === 'node:test') return;
    // A saved regression must run in the same way.
    const corpus = join(folder, 'scenarios/regressions');
    expect(testFileName('raft', corpus, null)).toBe(name);
    expect(testCommand(corpus).replace(/\S+\//, '')).toBe(`npx ${script}`);
  });

  describe.each([
    [{}, 'raft.sim.ts', "from './peer.mts'"],
    [{ transform: SWC }, 'raft.test.ts', "from './peer'"],
    [
      { transform: SWC, testMatch: ['**/unit/**/*.spec.ts'] },
      'unit/raft.spec.ts',
      "from '../peer'",
    ],
  ])('the installed Jest with %j', (config, name, imported) => {
    ciTest(`gets ${name}`, async () => {
      const folder = writeFiles(temporaryFolder(), {
        'package.json': { ...JEST, scripts: { test: 'jest -c unit.json' } },
        'unit.json': config,
        'own.js': '',
      });
      symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
      await runInFolder(['init', 'pure'], { cwd: folder, env: { TMPDIR: folder } });
      expect(readFileSync(join(folder, name), 'utf8')).toContain(imported);
    });
  });

  test('Jest gets the preset, and the packages that it needs', async () => {
    const folder = await initWith(JEST);
    const config: unknown = JSON.parse(readFileSync(join(folder, 'jest.config.json'), 'utf8'));
    expect(config).toEqual({ preset: 'raft-sim' });
    expect(packageOf(folder).devDependencies).toMatchObject({
      '@jest/globals': '29',
      '@swc/core': expect.any(String),
      '@swc/jest': expect.any(String),
      'fast-check': expect.any(String),
    });
  });

  test('in a CommonJS project, the test names the `.mts` files', async () => {
    const folder = await initWith({ ...JEST, type: 'commonjs' });
    const named = readFileSync(join(folder, 'raft.test.ts'), 'utf8').match(/[\w.-]+\.m?ts\b/g);
    expect(named).toEqual(['raft-sim.config.mts', 'peer.mts']);
  });
});

describe('an existing package.json', () => {
  test('may start with a byte order mark', async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'package.json'), '\uFEFF{\r\n  "name": "x"\r\n}\r\n');
    expect((await run('init', 'pure', '--directory', folder)).code).toBe(0);
    expect(readFileSync(join(folder, 'package.json'), 'utf8')).toMatch(
      /^\uFEFF\{\r\n {2}"name": "x",\r\n {2}"type": "module",\r\n/,
    );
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
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(
      / Updated .* type, scripts.raft-sim, .*\.fast-check Note/,
    );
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
    ['package.json', '{"name":"old"}', undefined, 'peer.mts'],
    ['../package.json', '{}', undefined, 'peer.mts'],
    ['../package.json', '{"type":"module"}', 'module', 'peer.ts'],
  ])('existing sources keep the module type of %s %s', async (path, text, type, peer) => {
    const folder = join(temporaryFolder(), 'old');
    mkdirSync(join(folder, 'src'), { recursive: true });
    writeFileSync(join(folder, 'src/a.js'), '');
    writeFileSync(join(folder, path), text);
    expect((await run('init', 'pure', '--directory', folder)).code).toBe(0);
    expect(packageOf(folder).type).toBe(type);
    const config = join(folder, peer.replace('peer', 'raft-sim.config'));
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
  const { code, err } = await runInFolder(['init']);
  expect([code, err]).toEqual([2, expect.stringContaining('expected one of class, pure, lab')]);
});

test('an existing .gitignore stays, and the user learns what to add to it', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, '.gitignore'), 'dist\n');
  const { out } = await run('init', 'pure', '--directory', folder);
  expect(readFileSync(join(folder, '.gitignore'), 'utf8')).toBe('dist\n');
  expect(out).toMatch(/failures\/.*\.gitignore/);
});
