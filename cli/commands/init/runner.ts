/** Fits the tests of a template to a project's Jest or Vitest. They are written for `node:test`. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, posix, relative, sep } from 'node:path';
import { CORPUS_DIRECTORY } from '../../../campaign/corpus/regressions.ts';
import { OWN_CONFIGS } from '../../../campaign/corpus/test-file.ts';
import { jestCommand, placeJestTest, type JestTest } from '../../../project/files/jest-setup.ts';
import { hasFastCheck4 } from './fast-check.ts';

export interface Runner {
  readonly name: 'jest' | 'vitest';
  /** Whether the tests join the project's suite. Otherwise they have a configuration of their own. */
  readonly joinsSuite: boolean;
  /** The command that runs the tests. */
  readonly script: string;
  readonly devDependencies: Readonly<Record<string, string>>;
  /** The contents of its configuration file, by name, if it needs one. */
  readonly files: Readonly<Record<string, string>>;
  /** Present if the project's own Jest configuration compiles the tests. */
  readonly fit?: Fit;
}

/** The paths are relative to the project, with forward slashes. */
interface Fit extends Pick<JestTest, 'extension' | 'isModule' | 'pragma'> {
  readonly testPath: string;
  /** The folder in which `save` will write its tests. */
  readonly savedTests: string;
}

export interface Project {
  readonly directory: string;
  /** The version range of each dependency. */
  readonly packages: Readonly<Record<string, string>>;
  /** The project's `test` script, if it has one. The placeholder of `npm init` does not count. */
  readonly testScript: string | undefined;
  /** Whether package.json has the key `jest`, or an enclosing project runs tests. */
  readonly isConfigured: boolean;
  readonly hasSources: boolean;
}

const OWN_TESTS = ['**/*.sim.ts'];

const CONFIGURATION = /^(?:(?:jest|vite|vitest)\.(?:config|workspace)\.|\.swcrc$)/;

/** The preset obeys `.swcrc`, which may not allow TypeScript, or may set a target that is too old. */
const WITHOUT_SWCRC = {
  '\\.m?ts$': ['@swc/jest', { swcrc: false, jsc: { parser: { syntax: 'typescript' } } }],
  '\\.js$': ['@swc/jest', { swcrc: false }],
};

/**
 * The runner that a project depends on, or null for `node:test`. The tests get a configuration of their
 * own unless the project's is known to find and compile them.
 */
export function runnerOf(project: Project): Runner | null {
  const { directory, packages, testScript } = project;
  const names = (['jest', 'vitest'] as const).filter((each) => each in packages);
  const name = names.find((each) => testScript?.includes(each) === true) ?? names[0];
  if (name === undefined) return null;
  // Only some package managers let the compiler see the copy that Jest depends on.
  const globals = { '@jest/globals': /(?<=^[~^]?)\d+/.exec(packages[name]!)?.[0] ?? '*' };
  const fit = name === 'jest' && names.length === 1 ? fitOf(project) : null;
  if (fit !== null) {
    const devDependencies = {
      ...globals,
      // ts-jest needs the compiler's JavaScript API, which TypeScript 7 lacks.
      ...('ts-jest' in packages && { typescript: '^5.9.0' }),
      // fast-check 5 is only an ES module, which a test in CommonJS cannot load.
      ...(!fit.isModule && { 'fast-check': '^4.0.0' }),
    };
    const script = jestCommand(realpathSync(directory));
    return { name, joinsSuite: true, script, devDependencies, files: {}, fit };
  }
  const present = readdirSync(directory);
  const joinsSuite =
    names.length === 1 &&
    !project.isConfigured &&
    [name, `${name} run`].includes(testScript ?? name) &&
    !present.some((file) => CONFIGURATION.test(file)) &&
    // The preset would change how Jest compiles the project's own files.
    !(name === 'jest' && project.hasSources);
  const own = OWN_CONFIGS[name];
  const flag = joinsSuite ? '' : ` --config ${own}`;
  if (name === 'vitest') {
    const files = joinsSuite ? {} : { [own]: vitestConfig(present) };
    return { name, joinsSuite, script: `vitest run${flag}`, devDependencies: {}, files };
  }
  const config = {
    preset: 'raft-sim',
    ...(!joinsSuite && { testMatch: OWN_TESTS }),
    ...(present.includes('.swcrc') && { transform: WITHOUT_SWCRC }),
  };
  return {
    name,
    joinsSuite,
    script: `jest${flag}`,
    devDependencies: {
      ...globals,
      '@swc/core': '^1.10.0',
      '@swc/jest': '^0.2.37',
    },
    files: { [joinsSuite ? 'jest.config.json' : own]: `${JSON.stringify(config, null, 2)}\n` },
  };
}

/** Returns null if the project's Jest cannot run a property in TypeScript. */
function fitOf({ directory, packages }: Project): Fit | null {
  const root = realpathSync(directory);
  const test = placeJestTest(root, 'raft');
  const saved = test && placeJestTest(root, join(CORPUS_DIRECTORY, 'any'));
  if (test === null || saved === null) return null;
  const { transformer, isModule, extension, pragma } = test;
  if (transformer.includes('babel-jest') && !('@babel/preset-typescript' in packages)) return null;
  const swcrc = join(root, '.swcrc');
  if (existsSync(swcrc) && !readFileSync(swcrc, 'utf8').includes('"typescript"')) return null;
  const range = packages['fast-check'];
  if (!isModule && range !== undefined && !hasFastCheck4(root, range)) return null;
  const near = (path: string): string => relative(root, path).replaceAll(sep, '/');
  const savedTests = near(dirname(saved.path));
  return { testPath: near(test.path), savedTests, extension, isModule, pragma };
}

/** A configuration that selects our tests, and keeps the aliases and plugins of the project's. */
function vitestConfig(present: readonly string[]): string {
  const own = `include: ['${OWN_TESTS.join()}'], testTimeout: 120_000`;
  const base = present
    .toSorted()
    .findLast((file) => /^vite(?:st)?\.config\.[cm]?[jt]s$/.test(file));
  if (base === undefined) return `export default { test: { ${own} } };\n`;
  return `import project from './${base}';

export default async (env) => {
  const { root, test, ...shared } = await (typeof project === 'function' ? project(env) : project);
  return { ...shared, test: { alias: test?.alias, ${own} } };
};
`;
}

/** Rewrites the relative imports of a template's source, which is written to `path`. */
export function importsFor({ fit }: Runner, path: string, text: string): string {
  if (fit === undefined) return text;
  const up = posix.relative(posix.dirname(path), '.') || '.';
  return text.replaceAll(/(?<=from ')\.(\/.*)\.ts(?=')/g, `${up}$1${fit.extension}`);
}

const API = {
  jest: ["{ expect, jest, test } from '@jest/globals'", 'jest.setTimeout(120_000)'],
  vitest: ["{ expect, test, vi } from 'vitest'", 'vi.setConfig({ testTimeout: 120_000 })'],
} as const;

/** Rewrites a test for `runner`. */
export function testFor({ name, fit }: Runner, text: string): string {
  const [imported, timeout] = API[name];
  const reason = '// A property may take longer than the default of five seconds.';
  return `${fit?.pragma ?? ''}${text}`
    .replace("import assert from 'node:assert/strict';\n", '')
    .replace("{ test } from 'node:test'", imported)
    .replace(/^(?=void test\()/m, `${reason}\n${timeout};\n\n`)
    .replaceAll(/assert\.equal\((.*), /g, 'expect($1).toBe(')
    .replaceAll('void test(', 'test(');
}
