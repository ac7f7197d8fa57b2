import { readFileSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { regressionTest, testCommand, testFileName } from '../../../campaign/corpus/test-file.ts';
import { jestCommand } from '../../../project/files/jest-setup.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { writeFiles, type Files } from '../../../test/write-files.ts';
import { runnerOf, testFor } from './runner.ts';
import { writeScaffold } from './scaffold.ts';

const folderWith = (files: Files): string => writeFiles(realpathSync(temporaryFolder()), files);
const runnerIn = (directory: string, packages: Record<string, string>) =>
  runnerOf({ directory, packages, testScript: undefined, isConfigured: false, hasSources: true })!;

/** A project whose Jest shows this configuration at once. Jest's own code matches the paths. */
function jestProject(config: object = {}, manifest: object = {}, below = '.'): string {
  const root = folderWith({
    'package.json': { devDependencies: { jest: '^30.1.0' }, ...manifest },
  });
  const shown = {
    roots: [join(root, below)],
    testMatch: ['**/*.test.ts'],
    testRegex: [],
    testPathIgnorePatterns: [],
    transform: [
      ['\\.js$', 'babel-jest'],
      ['\\.ts$', 'ts-jest'],
    ],
    moduleNameMapper: [['^@/', 'src/']],
    extensionsToTreatAsEsm: [],
    testEnvironment: 'jest-environment-node',
    ...config,
  };
  const printed = `A greeting\n${JSON.stringify({ configs: [{ ...shown, transform: [] }, shown] }, null, 2)}`;
  return writeFiles(root, {
    'node_modules/jest/bin/jest.js': `console.log(${JSON.stringify(printed)});`,
    'node_modules/jest/index.js': `module.exports = require(${JSON.stringify(resolve('node_modules/jest'))});`,
  });
}

describe("a project's own Jest", () => {
  const PRAGMA = '/** @jest-environment node */\n';
  const MODULES = {
    extensionsToTreatAsEsm: ['.ts'],
    moduleNameMapper: [
      ['^@/', 'src/'],
      ['\\.js$', ''],
    ],
  };

  ciTest.each([
    [{}, {}],
    [
      { testMatch: ['**/__tests__/**/*.ts'] },
      { testPath: '__tests__/raft.test.ts', savedTests: '__tests__/scenarios/regressions' },
    ],
    [{ testMatch: ['**/unit/*.spec.ts'] }, { testPath: 'unit/raft.spec.ts', savedTests: 'unit' }],
    [
      { testMatch: ['**/{tests,specs}/*.test.ts'] },
      { testPath: 'tests/raft.test.ts', savedTests: 'tests' },
    ],
    [{ transform: [['\\.ts$', '/property/jest-transformer.js']] }, { extension: '.ts' }],
  ])('with %j runs the tests', (config, fit) => {
    expect(runnerIn(jestProject(config), { jest: '~29.7.0' })).toEqual({
      name: 'jest',
      joinsSuite: true,
      script: 'jest',
      devDependencies: { '@jest/globals': '29', 'fast-check': '^4.0.0' },
      files: {},
      fit: {
        testPath: 'raft.test.ts',
        savedTests: 'scenarios/regressions',
        extension: '',
        isModule: false,
        pragma: '',
        ...fit,
      },
    });
  });

  const BABEL = { transform: [['\\.ts$', '/babel-jest/index.js']] };
  ciTest.each([
    [BABEL, {}, {}, false],
    [BABEL, { '@babel/preset-typescript': '7' }, {}, true],
    [{}, {}, { '.swcrc': {} }, false],
    [{}, {}, { '.swcrc': { jsc: { parser: { syntax: 'typescript' } } } }, true],
    [
      {},
      { 'fast-check': '^5.0.0' },
      { 'node_modules/fast-check/package.json': { version: '5.0.0' } },
      false,
    ],
    [
      MODULES,
      { 'fast-check': '^5.0.0' },
      { 'node_modules/fast-check/package.json': { version: '5.0.0' } },
      true,
    ],
    [{}, { 'fast-check': '^4.0.0' }, {}, true],
    [{}, { vitest: '3' }, {}, false],
    [{ testMatch: ['**/*.js'] }, {}, {}, false],
    [{ testMatch: ['**/raft.test.ts'] }, {}, {}, false],
  ])(
    'with %j, the packages %j and the files %j is joined: %p',
    (config, packages, files, joins) => {
      expect(
        runnerIn(writeFiles(jestProject(config), files), { jest: '30', ...packages }).joinsSuite,
      ).toBe(joins);
    },
  );

  /** The lines of a saved test that say where its peer, its configuration and its schedule are. */
  function savedIn(root: string): string[] {
    const text = regressionTest({
      name: 'bug#1',
      property: 'Vote Once',
      message: null,
      decisions: [],
      planted: false,
      tested: { module: { path: join(root, 'peer.ts') }, name: 'raft' },
      config: join(root, 'raft-sim.config.ts'),
      directory: join(root, 'saved'),
    });
    return text.split('\n').filter((line) => /environment|node:path|\.\//.test(line));
  }

  ciTest('gets CommonJS tests below its root, and a compiler that ts-jest can use', () => {
    const manifest = { devDependencies: { jest: 'latest', 'ts-jest': '29' } };
    const root = jestProject({ testEnvironment: 'jest-environment-jsdom' }, manifest, 'lib');
    writeScaffold('pure', root);
    const read = (name: string): string => readFileSync(join(root, name), 'utf8');
    expect(read('lib/raft.test.ts').slice(0, PRAGMA.length)).toBe(PRAGMA);
    expect(read('lib/raft.test.ts')).toContain("from '../peer';");
    expect(read('raft-sim.config.ts')).toContain("from './peer';");
    const { type, devDependencies } = JSON.parse(read('package.json'));
    expect([type, devDependencies]).toMatchObject([
      undefined,
      { '@jest/globals': '*', 'fast-check': '^4.0.0', typescript: '^5.9.0' },
    ]);
    expect(read('lib/raft.test.ts')).not.toContain('defaultReporter');
    expect(JSON.parse(read('tsconfig.raft-sim.json')).include).toEqual([
      'lib/scenarios/regressions',
      '**/*.sim.*',
    ]);
    expect(testFileName('bug', join(root, 'saved'), null)).toBe('../lib/saved/bug.test.ts');
    expect(savedIn(root)).toEqual([
      PRAGMA.trim(),
      "import { join } from 'node:path';",
      "import config from '../../raft-sim.config';",
      "import { raft as tested } from '../../peer';",
      "const schedule = join(__dirname, '../../saved/bug#1.json');",
    ]);
    writeFiles(root, { 'jest.raft-sim.json': {} });
    expect(testFileName('bug', join(root, 'saved'), null)).toBe('bug.test.ts');
  });

  ciTest('gets ES modules if it runs them', () => {
    const root = jestProject(MODULES, {
      scripts: { test: 'NODE_OPTIONS=--experimental-vm-modules jest' },
    });
    expect(testCommand(root)).toBe('node --experimental-vm-modules node_modules/jest/bin/jest.js');
    expect(savedIn(root)).toEqual([
      "import config from '../raft-sim.config.js';",
      "import { raft as tested } from '../peer.js';",
      "const schedule = new URL('./bug%231.json', import.meta.url);",
    ]);
    writeScaffold('pure', root);
    expect(readFileSync(join(root, 'package.json'), 'utf8')).toMatch(/"fast-check": ?"\^5\./);
    expect(readFileSync(join(root, 'raft.test.ts'), 'utf8')).toContain('defaultReporter');
  });
});

test.each([
  ['jest --ci -c unit.json src', 'jest --config unit.json'],
  ['tsc && jest --config="test/jest.js"', 'jest --config test/jest.js'],
  ['jest && eslint -c lint.json', 'jest'],
])('the script `%s` starts Jest as `%s`', (script, command) => {
  expect(jestCommand(folderWith({ 'package.json': { scripts: { test: script } } }))).toBe(command);
});

test("a configuration of the tests' own ignores .swcrc", () => {
  const { files } = runnerIn(folderWith({ '.swcrc': {} }), { jest: '30' });
  expect(JSON.parse(files['jest.raft-sim.json']!)).toEqual({
    preset: 'raft-sim',
    testMatch: ['**/*.sim.ts'],
    transform: {
      '\\.m?ts$': ['@swc/jest', { swcrc: false, jsc: { parser: { syntax: 'typescript' } } }],
      '\\.js$': ['@swc/jest', { swcrc: false }],
    },
  });
});

test.each([
  [['vite.config.mjs'], "import project from './vite.config.mjs';"],
  [['vitest.config.ts', 'vite.config.ts'], "import project from './vitest.config.ts';"],
  [
    ['vite.config.ts.old', 'old.vite.config.ts'],
    "export default { test: { include: ['**/*.sim.ts'], testTimeout: 120_000 } };",
  ],
  [['old.vite.config.ts', '.swcrc.old'], undefined],
])('beside %j, the configuration for Vitest begins with %p', (names, line) => {
  const { files } = runnerIn(folderWith(Object.fromEntries(names.map((name) => [name, '']))), {
    vitest: '3',
  });
  expect(files['vitest.raft-sim.mjs']?.split('\n')[0]).toBe(line);
});

test("a test gets the runner's assertions and a longer timeout", () => {
  const text = `import assert from 'node:assert/strict';
import { test } from 'node:test';
void test('a', () => assert.equal(sum(1, 2), 3));`;
  expect(testFor({ name: 'vitest' }, text)).toBe(`import { expect, test, vi } from 'vitest';
// A property may take longer than the default of five seconds.
vi.setConfig({ testTimeout: 120_000 });

test('a', () => expect(sum(1, 2)).toBe(3));`);
});

test.each([
  ['>=4', '5.0.0', 5],
  ['*', '10.1.0', 5],
  ['5 || 4', '4.9.0', 4],
  ['^4.0.0', undefined, 4],
  ['latest', undefined, 5],
  [undefined, '4.9.0', 5],
])(
  'the range %p of fast-check with %s installed gets tests for version %i',
  (range, version, major) => {
    for (const template of ['pure', 'class'] as const) {
      const root = folderWith({
        'package.json': { devDependencies: { 'fast-check': range } },
        ...(version && { 'node_modules/fast-check/package.json': { version } }),
      });
      const tests = writeScaffold(template, root).written.filter((path) =>
        path.endsWith('.test.ts'),
      );
      const options = tests.flatMap(
        (path) => readFileSync(path, 'utf8').match(/(?=\S).*includeError.*/g) ?? [],
      );
      expect([...new Set(options)]).toEqual([
        major === 4
          ? 'includeErrorInReport: true,'
          : 'plugins: [fc.defaultReporter({ includeErrorInReport: true })],',
      ]);
      const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
      expect(devDependencies['fast-check']).toBe(range ?? '^5.0.0');
    }
  },
);
