/**
 * Runs one test file with jest-circus, which is Jest's own `testRunner`.
 *
 * Jest's sandbox loads every module again for each file, and the simulator is up to ten times slower until V8 has
 * optimised it. So a file runs outside the sandbox, on modules that its worker has loaded once. A file that mocks a
 * module or changes global state asks for the sandbox with `@isolated` in a comment.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { JestEnvironment } from '@jest/environment';
import type { TestResult } from '@jest/test-result';
import type { Config } from '@jest/types';
import { HELD_GLOBAL } from '../../lib/held.ts';

type TestRunner = (
  globalConfig: Config.GlobalConfig,
  config: Config.ProjectConfig,
  environment: Pick<JestEnvironment, 'handleTestEvent'> & { readonly global: object },
  runtime: object,
  path: string,
  report: unknown,
) => Promise<TestResult>;

const require = createRequire(import.meta.url);
const { default: circus } = require('jest-circus/runner') as { default: TestRunner };

/** Jest replaces these before each file. The product reads stacks, so it gets them as Node has them. */
const NODE_STACKS = {
  prepareStackTrace: Reflect.get(Error, 'prepareStackTrace') as unknown,
  stackTraceLimit: Error.stackTraceLimit,
};

/** jest-circus keeps the state of a test file in its module and in a global, and expects new ones for the next. */
function loadAnew(path: string): unknown {
  Reflect.deleteProperty(globalThis, Symbol.for('EVENT_HANDLERS'));
  Reflect.deleteProperty(require.cache, path);
  return require(path);
}

const runShared: TestRunner = async (globalConfig, config, environment, _, path, report) => {
  Object.assign(Error, NODE_STACKS);
  const { sharedState } = await import('./shared-modules.ts');
  const { jest, useGlobals } = await import('./jest-globals.ts');
  await import('./setup.ts');
  (await import('../loaded-code.ts')).forgetLoadedCode();
  (await import('../../api/property/memory.ts')).forgetProperties();

  // These are the members of Jest's runtime that jest-circus calls.
  const runtime = {
    requireInternalModule: loadAnew,
    requireModule: require,
    unstable_shouldLoadAsEsm: () => true,
    unstable_importModule: (file: string) => import(pathToFileURL(file).href),
    restoreAllMocks: () => jest.restoreAllMocks(),
    setGlobalsForRuntime: useGlobals,
    enterTestCode() {},
    leaveTestCode() {},
  };
  const before = await sharedState();
  // A real exit could end a run without workers with code 0, even after a failure.
  const { exit } = process as { exit: unknown };
  process.exit = (code) => {
    throw new Error(`The test has called process.exit(${code}).`);
  };
  const result = await circus(
    globalConfig,
    { ...config, setupFilesAfterEnv: [] },
    { global: globalThis, handleTestEvent: environment.handleTestEvent!.bind(environment) },
    runtime,
    path,
    report,
  ).finally(() => {
    jest.restoreAllMocks();
    Object.assign(process, { exit });
  });
  const after = await sharedState();
  const changed = Object.keys(after).filter((name) => after[name] !== before[name]);
  if (changed.length === 0 || result.numFailingTests > 0) return result;
  throw new Error(
    `${relative('.', path)} changed ${changed.join(', ')}. Undo that, or mark the file @isolated.`,
  );
};

let sharedHeld: PropertyDescriptor | undefined;

/** The inspector reaches the product through one global, which must not lead a sandbox to the shared modules. */
function switchInspector(isShared: boolean): void {
  sharedHeld ??= Object.getOwnPropertyDescriptor(globalThis, HELD_GLOBAL);
  if (isShared && sharedHeld !== undefined)
    Reflect.defineProperty(globalThis, HELD_GLOBAL, sharedHeld);
  else Reflect.deleteProperty(globalThis, HELD_GLOBAL);
}

const runFile: TestRunner = (...args) => {
  const [{ collectCoverage, watch, watchAll }, , , , path] = args;
  // Only the sandbox counts coverage, and sees an edit of a module that has been loaded.
  const needsSandbox =
    collectCoverage || watch || watchAll || /@isolated/.test(readFileSync(path, 'utf8'));
  switchInspector(!needsSandbox);
  return (needsSandbox ? circus : runShared)(...args);
};

export default runFile;
