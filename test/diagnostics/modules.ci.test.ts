/** The report of a failed property loads only modules that its test has evaluated. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { projectWith } from '../linked-project.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const WRITES = "process.getBuiltinModule('fs').appendFileSync('ran', 'x');";
const FACTORY = `import { createRaftPeer } from 'raft-sim';
export const faulty = createRaftPeer({ mayVoteFor: () => true });`;
/** The methods of this peer name their module, which the search for source lines then loads too. */
const OWN = `${FACTORY.replace('export const faulty', 'const base')}
export const faulty = { ...base, step: (...inputs) => base.step(...inputs) };`;
const HEAD = `import * as fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { faulty } from './peer.js';
const check = (peer) => fc.assert(fc.property(runs(peer), expectSafe), { seed: 1, plugins: [fc.defaultReporter({ includeErrorInReport: true })] });`;

const NODE = ['raft.test.js'];
const VITEST = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--testTimeout=0'];
const JEST = [resolve('node_modules/jest/bin/jest.js'), '-i', '--preset=raft-sim'];

function node(cwd, words) {
  // A child that is killed leaves its temporary files behind.
  const env = { ...process.env, TMPDIR: temporaryFolder() };
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    cwd,
    env,
    encoding: 'utf8',
  });
  return { status, text: stdout + stderr };
}

/** Returns the modules that the reports name, and how often the module with an effect has run. */
function report(runner, peer, body, files = {}) {
  const cwd = projectWith({
    'package.json': { type: 'module' },
    'a-tool.js': `export { raft } from 'raft-sim'; ${WRITES}`,
    'peer.js': peer,
    'raft.test.js': `${HEAD}\n${body}`,
    ...files,
  });
  symlinkSync(join(cwd, 'linked'), join(cwd, 'node_modules/linked'));
  const { status, text } = node(cwd, runner);
  const modules = [...new Set(text.match(/(?<=--peer '?)[\w.]+#\w+/g))];
  const effects = existsSync(join(cwd, 'ran')) ? readFileSync(join(cwd, 'ran')).length : 0;
  return { status, modules, effects, cwd, text };
}

const FOUND = { status: 1, modules: ['peer.js#faulty'], effects: 0 };
const ASKS = { status: 1, modules: ['FILE#EXPORT'], effects: 0 };

test('a module that only a skipped test imports does not run', () => {
  const body =
    "const skipped = () => import('./a-tool.js'); await check({ ...faulty, name: 'other' });";
  expect(report(NODE, FACTORY, body)).toMatchObject(ASKS);
});

test('a module without exports does not run again', () => {
  const files = { 'a-tool.js': `import 'raft-sim'; ${WRITES}` };
  expect(report(NODE, FACTORY, "import './a-tool.js'; await check(faulty);", files)).toMatchObject({
    ...FOUND,
    effects: 1,
  });
});

test("a peer's import that never runs loads no package, and its file has the digest of the commands", () => {
  const peer = `${OWN} export const later = () => import('./a-tool.js');`;
  const files = {
    'a-tool.js': "import 'effect';",
    'node_modules/effect/index.mjs': WRITES,
    'node_modules/effect/package.json': { main: 'index.mjs' },
  };
  const found = report(NODE, peer, 'await check(faulty);', files);
  expect(found).toMatchObject(FOUND);
  const [, file] = / File +(\S+)/.exec(found.text);
  node(found.cwd, [
    'node_modules/raft-sim/dist/cli/main.js',
    'shrink',
    file,
    '--peer',
    'peer.js#faulty',
    '-o',
    'again.json',
  ]);
  const peerOf = (path) => JSON.parse(readFileSync(join(found.cwd, path), 'utf8')).peer;
  expect(peerOf(file)).toEqual(peerOf('again.json'));
});

test.each([
  [
    'Vitest',
    VITEST,
    "import { test, vi } from 'vitest'; vi.mock('./a-tool.js', () => ({}));",
    'await import',
  ],
  ['Jest', JEST, "jest.mock('./a-tool.js', () => ({}));", 'require'],
])('a module that %s has mocked does not run for any importer', (_, runner, mock, load) => {
  const body = `${mock}
    test('a factory', async () => { ${load}('./a-tool.js'); await check(faulty); }, 100_000);
    test('a peer that imports it', async () => check({ ...(${load}('./own.js')).faulty, name: 'own' }), 100_000);`;
  const files = { 'own.js': `import './a-tool.js'; ${OWN}` };
  expect(report(runner, FACTORY, body, files)).toMatchObject({
    ...FOUND,
    modules: [...FOUND.modules, ...ASKS.modules],
  });
});

test.each([
  ['node:test', "(await import('node:test')).mock.module('./effect.cjs');"],
  [
    'a stub in the cache',
    "require.cache[require.resolve('./effect.cjs')] = { loaded: true, exports: {} };",
  ],
])('a CommonJS module that %s has replaced does not run', (_, mock) => {
  const body = `const require = (await import('node:module')).createRequire(import.meta.url); ${mock}
    await check({ ...(await import('./own.js')).faulty, name: 'own' });`;
  const files = { 'own.js': `import './effect.cjs'; ${OWN}`, 'effect.cjs': WRITES };
  expect(report(['--experimental-test-module-mocks', ...NODE], FACTORY, body, files)).toMatchObject(
    ASKS,
  );
});

test('a linked package is loaded in the build that Jest has run', () => {
  const files = {
    'linked/package.json': { exports: { import: './index.mjs', require: './index.cjs' } },
    'linked/index.mjs': WRITES,
    'linked/index.cjs': '',
  };
  expect(
    report(JEST, `import 'linked'; ${FACTORY}`, "test('safe', () => check(faulty));", files),
  ).toMatchObject(FOUND);
});

test('a search that kills its process costs only the command', () => {
  const peer = `${FACTORY} if (process.env.RAFT_SIM_TRACING) process.kill(process.pid, 'SIGKILL');`;
  const result = report(
    NODE,
    peer,
    "import { test } from 'node:test'; test('safe', () => check(faulty));",
  );
  expect(result).toMatchObject({ ...ASKS, text: expect.stringContaining('RAFT_SIM_OMITTED') });
});
