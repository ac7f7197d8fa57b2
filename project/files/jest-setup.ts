/** Asks a project's own Jest where it looks for tests, and how it loads them. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import type * as Jest from 'jest';

type Context = ConstructorParameters<typeof Jest.SearchSource>[0];
type Config = Context['config'];

/** How a test must be written and run in a project. */
export interface JestTest {
  /** The absolute path at which Jest finds it. */
  readonly path: string;
  /** The path of the transformer that compiles it. */
  readonly transformer: string;
  /** Whether it runs as an ES module. */
  readonly isModule: boolean;
  /** What replaces `.ts` in its imports. */
  readonly extension: string;
  /** The comment that it must start with to run in Node's environment, or the empty string. */
  readonly pragma: string;
}

const USUAL_FOLDERS = ['test', 'tests', '__tests__', 'src', 'src/__tests__'];

/**
 * Finds a place for the TypeScript test `stem`, a path without a suffix from the project at `root`. If
 * Jest does not look there, the test moves to one of its folders. Returns null if there is no place, or
 * if Jest is not installed or rejects its configuration.
 */
export function placeJestTest(root: string, stem: string): JestTest | null {
  for (const config of configsOf(root)) {
    const { SearchSource } = requireAt(root)('jest') as typeof Jest;
    const search = new SearchSource({ config } as Context);
    const { roots, testMatch, transform, moduleNameMapper, testEnvironment } = config;
    const named = testMatch.map((glob) => dirname(glob.replace(/^\*\*\/|(?<=\*).*/g, '')));
    const below = ['.', ...USUAL_FOLDERS, ...named.filter((each) => !/[!?({[]/.test(each))];
    const folders = [root, ...roots.flatMap((top) => below.map((each) => resolve(top, each)))];
    const path = [stem, basename(stem)]
      .flatMap((name) => folders.map((folder) => join(folder, name)))
      .flatMap((name) => [`${name}.test.ts`, `${name}.spec.ts`])
      .find((each) => search.isTestFilePath(each));
    const transformer = path && transform.find(([pattern]) => new RegExp(pattern).test(path))?.[1];
    if (path === undefined || transformer === undefined) continue;
    const mapsJs = moduleNameMapper.some(([pattern]) => new RegExp(pattern).test('../raft.js'));
    const isPreset = transformer.endsWith(join('property', 'jest-transformer.js'));
    return {
      path,
      transformer,
      isModule: config.extensionsToTreatAsEsm.includes('.ts'),
      extension: isPreset ? '.ts' : mapsJs ? '.js' : '',
      pragma: testEnvironment.includes('jest-environment-node') ? '' : NODE_PRAGMA,
    };
  }
  return null;
}

const NODE_PRAGMA = '/** @jest-environment node */\n';

/** The command that starts Jest in `root` with the configuration and the mode of the script `test`. */
export function jestCommand(root: string): string {
  const script = testScriptOf(root);
  const program = script.includes(MODULES)
    ? `node ${MODULES} node_modules/jest/bin/jest.js`
    : 'jest';
  return [program, ...configOption(script)].join(' ');
}

const MODULES = '--experimental-vm-modules';

function configOption(script: string): string[] {
  const file = /\bjest\b[^&|;]* (?:--config|-c)[= ]['"]?([^\s'"]+)/.exec(script)?.[1];
  return file === undefined ? [] : ['--config', file];
}

function testScriptOf(root: string): string {
  const { scripts } = requireAt(root)('./package.json') as { scripts?: { test?: string } };
  return scripts?.test ?? '';
}

const requireAt = (root: string): NodeJS.Require => createRequire(join(root, 'package.json'));

const known = new Map<string, readonly Config[]>();

function configsOf(root: string): readonly Config[] {
  if (known.has(root)) return known.get(root)!;
  try {
    const program = requireAt(root).resolve('jest/bin/jest');
    const args = [program, '--showConfig', ...configOption(testScriptOf(root))];
    const text = execFileSync(process.execPath, args, {
      cwd: root,
      encoding: 'utf8',
      stdio: 'pipe',
    });
    // A configuration file may print something first.
    const json = text.slice(text.lastIndexOf('{\n  "configs"'));
    known.set(root, (JSON.parse(json) as { readonly configs: Config[] }).configs);
  } catch {
    return [];
  }
  return known.get(root)!;
}
