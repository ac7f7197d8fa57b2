/** Tests what imports mean in a realm: stubs, Node's modules and main programs. */
import { describe, expect, jest, test } from '@jest/globals';
import { ciTest } from '../../test/tiered-test.ts';
import { bundleGuest, bundleGuestSync, registerBundle, type Stubs } from './bundle.ts';
import { evaluator, write, type Files } from '../realm/testing.ts';

const evaluate = async (files: Files, stubs: Stubs = {}, seed = 1): Promise<unknown> =>
  (await evaluator(files, stubs))({ seed });

const inRealm = (expression: string, seed?: number): Promise<unknown> =>
  evaluate({ 'sim/main.cjs': `exports.value = ${expression};` }, {}, seed);

test.each([
  "(() => { const f = (g = () => 1) => g, o = { m: async () => 1, 'a b': () => 1 }; let h; h = () => 1; return [f, f(), ...Object.values(o), h, new (class { k = () => 1; })().k].map((each) => each.name); })()",
  '(() => { const f = () => 1; return [f.name, (() => { const f = () => 2; return f.name; })()]; })()',
])('gives what Node gives for %s', async (expression) => {
  // oxlint-disable-next-line typescript/no-implied-eval -- Node runs the text that the realm runs
  expect(await inRealm(expression)).toEqual(new Function(`return ${expression}`)());
});

ciTest('callbacks come in the order of Node, and an installed `util` is not used', async () => {
  const run = await evaluator({
    'sim/main.cjs': `const events = require('events'), said = [require('util').isInstalled === true];
      const emitter = new events();
      events.once(emitter, 'x').then(() => said.push('once'));
      emitter.emit('x');
      Promise.resolve().then(() => said.push('promise'));
      new (require('stream').PassThrough)().on('close', () => said.push('close')).resume().end();
      exports.value = new Promise((done) => setTimeout(done, 1, said));`,
    'node_modules/util/index.js': 'exports.isInstalled = true;',
  });
  expect(run()).toEqual([false, 'close', 'promise', 'once']);
});

test('`perf_hooks` has the virtual clock', async () => {
  const now =
    "require('timers/promises').setTimeout(70).then(require('perf_hooks').performance.now)";
  expect(await inRealm(now)).toBe(70);
});

ciTest('the random values of `crypto` depend on the seed alone', async () => {
  const draw = `((c) => [c.randomUUID(), c.randomBytes(4).toString('hex'),
    [...new Set(Array.from({ length: 50 }, () => c.randomInt(3, 6)))].sort()])(require('node:crypto'))`;
  const [first, again, other] = await Promise.all([1, 1, 2].map((seed) => inRealm(draw, seed)));
  expect(first).toEqual([
    expect.stringMatching(/^.{36}$/),
    expect.stringMatching(/^.{8}$/),
    [3, 4, 5],
  ]);
  expect(again).toEqual(first);
  expect(other).not.toEqual(first);
});

test.each([
  ['crypto', 'object'],
  ['net', 'fallback'],
])('code that tries to load %s gets the %s', async (name, result) => {
  const tries = `(() => { try { return typeof require('${name}'); } catch { return 'fallback'; } })()`;
  expect(await inRealm(tries)).toBe(result);
});

describe('a module that a realm lacks', () => {
  const FORMS = [
    ['main.js', (name) => `import m from '${name}'; export const value =`],
    ['main.ts', (name) => `import * as m from 'node:${name}'; export const value =`],
    ['main.cjs', (name) => `const m = require('${name}'); exports.value =`],
  ] as const;

  describe.each(FORMS)('in %s', (file, importing) => {
    const calling = (name, call) =>
      evaluator({
        [`sim/${file}`]: `${importing(name)} (uses) => { try { if (uses) m.${call}; } catch {} return 'started'; };`,
      });

    test.each([
      [
        'http',
        'get()',
        /main\.\w+:1: the class uses `http.get`.* pass `main`.*\{ 'http': \.{3} \}/,
      ],
      ['fs', "promises.writeFile('a', '')", /uses `fs.promises.*files: 'auto'/],
      ['net', 'connect(1)', /uses `net.connect`.*Sockets are not simulated/],
    ])('%s is refused only when it is used, even in a try', async (name, call, message) => {
      const run = await calling(name, call);
      expect(run()).toBe('started');
      expect(() => run({ argument: true })).toThrow(message);
    });
  });

  test.each([
    ['', 'fallback'],
    ["import 'http';", 'loaded'],
  ])(
    "a package's failure to load one can be caught, unless a statement imports one: %s",
    async (line, value) => {
      const files = {
        'sim/main.js': `${line} export let value = 'loaded'; try { require('helper'); } catch { value = 'fallback'; }`,
        'node_modules/helper/index.js': "require('v8');",
      };
      expect(await evaluate(files)).toBe(value);
    },
  );

  const MEMBERS = `import os from 'os';
    const tried = (() => { try { return typeof require('v8'); } catch { return 'fallback'; } })();
    export const value = [os.totalmem?.() ?? 0, process.cpuUsage?.().user ?? 'none', tried];`;

  test.each([
    ["import 'http';", [2 ** 31, 0, 'fallback']],
    ["globalThis.never = () => require('http');", [0, 'none', 'fallback']],
    ['', [0, 'none', 'fallback']],
  ])('only an import statement adds the constants of a program: %s', async (line, value) => {
    expect(await evaluate({ 'sim/main.js': line + MEMBERS })).toEqual(value);
  });
});

describe('no module is the main program', () => {
  const COMMON_JS = [
    'require.main === module',
    '!module.parent',
    'require.main.filename === __filename',
    'process.argv[1] === __filename',
    "process.argv[1].endsWith('main.js')",
    "require('path').dirname(process.argv[1]) !== __dirname",
  ];
  const MODULES = [
    'import.meta.main',
    'process.argv[1] === import.meta.filename',
    "process.argv[1] === require('node:url').fileURLToPath(import.meta.url)",
    "import.meta.url === require('node:url').pathToFileURL(process.argv[1]).href",
    'new URL(import.meta.url).pathname === process.argv[1]',
    "typeof module !== 'undefined'",
  ];

  ciTest.each([
    ['main.cjs', 'exports.value', COMMON_JS],
    ['main.ts', 'export const value', [...COMMON_JS, ...MODULES]],
  ])('%s', async (name, target, guards) => {
    const value = await evaluate({ [`sim/${name}`]: `${target} = [${guards.join()}];` });
    expect(value).toEqual(guards.map(() => false));
  });
});

describe('stubs', () => {
  const PROJECT = {
    'sim/main.ts': "export { value } from '../src/raft.js';",
    'sim/fake.ts': "export const disk = 'fake';",
    'sim/wrapper.ts': "import * as real from '../src/disk'; export const disk = real.disk + '!';",
    'src/raft.ts': "import * as all from './disk.js'; export const value = all.disk ?? 'empty';",
    'src/disk.ts': "export const disk = 'real';",
  };

  ciTest.each<[Stubs, string]>([
    [{ '../src/disk.ts': './fake.ts' }, 'fake'],
    [{ '../src/disk': false }, 'empty'],
    [{ './disk.js': './fake.ts' }, 'fake'],
    [{ '../src/disk.ts': './wrapper.ts' }, 'real!'],
  ])('%j replace a file', async (stubs, value) => {
    expect(await evaluate(PROJECT, stubs)).toBe(value);
  });

  test("may name Node's modules with their scheme", async () => {
    const files = { ...PROJECT, 'src/disk.ts': "export { disk } from 'fs';" };
    expect(await evaluate(files, { 'node:fs': './fake.ts' })).toBe('fake');
  });

  test('cause a warning if they replace nothing', async () => {
    const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    const entry = write({ 'sim/adapter.ts': "import 'fs'; export default 1;" });
    registerBundle(entry, await bundleGuest(entry, { fs: false, './dsik.ts': false }));
    expect(warn.mock.calls).toEqual([[expect.stringContaining('"./dsik.ts"'), expect.anything()]]);
  });
});

describe('an error names the place and the remedy', () => {
  test.each<[string, Stubs, RegExp]>([
    [
      "import 'path';\n'é'; import 'node:test';",
      {},
      /ts:2: a realm lacks Node's module "test"\. .*`stubs: \{ 'test': false \}`/,
    ],
    ["import 'fs';", { fs: './none.ts' }, /ts:1: the stub "\.\/none\.ts" for "fs" was not found/],
    ["import './none.ts';", {}, /^cannot bundle \S+: \S+ts:1: Could not resolve "\.\/none\.ts"\.$/],
  ])('%s', async (text, stubs, message) => {
    const entry = write({ 'sim/adapter.ts': `${text} export default 1;` });
    await expect(bundleGuest(entry, stubs)).rejects.toThrow(message);
  });

  ciTest('also without `await`', () => {
    const entry = write({ 'sim/adapter.ts': "import 'absent'; export default 1;" });
    expect(() => bundleGuestSync(entry, {})).toThrow(/^cannot bundle .* Install each package/);
  });
});

test('`using` and `await using` dispose of an object with the well-known symbols', async () => {
  const main = `const log: string[] = [];
    export async function value() {
      { using a = { [Symbol.dispose]() { log.push('a'); } }; }
      { await using b = { async [Symbol.asyncDispose]() { log.push('b'); } }; }
      return log;
    }`;
  expect(await evaluate({ 'sim/main.ts': main })).toEqual(['a', 'b']);
});
