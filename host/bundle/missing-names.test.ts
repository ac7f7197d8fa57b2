/** A name that Node has and a realm lacks causes a usage error, unless the code only tests for it. */
import { beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { ASYNC_CLASS, hostEdited, runSeeds } from '../class/testing.ts';
import { evaluator, type Settings } from '../realm/testing.ts';

const USES = [
  ['Intl', 'new Intl.NumberFormat();'],
  ['Intl', 'const all = { Intl };'],
  ['fetch', "const send = ({}).fetch ?? fetch; send('/');"],
  ['fetch', "const send = ({}).fetch ?? globalThis.fetch; send('/');"],
  ['fetch', "const { fetch: send } = globalThis; send('/');"],
  ['fetch', "fetch('typeof fetch');"],
  ['WeakRef', 'class Weak extends WeakRef {} new Weak({});'],
  ['sessionStorage', "sessionStorage.setItem('term', 1);"],
  ['util.isDeepStrictEqual(a, b, skipPrototype)', 'util.isDeepStrictEqual({}, {}, true);'],
  ['util.parseArgs', 'util.parseArgs({}) ? 1 : 2;'],
  ['util.parseArgs', 'const { parseArgs } = util; parseArgs({});'],
  ['util.types.isProxy', 'util.types.isProxy({});'],
  ['crypto.createHmac', "require('crypto').createHmac('md5', 'key');"],
  ['crypto.pbkdf2', "util.promisify(require('crypto').pbkdf2)();"],
  ["crypto.createHash('sm3')", "require('crypto').createHash('sm3');"],
  ['crypto.subtle', 'crypto.subtle.digest();'],
  ['process.stdout', "process.stdout.write('a');"],
  ['process.stdout', "process.stdout.write.bind(process.stdout)('a');"],
  ['process.execPath', 'return process.execPath.length;'],
  ['fetch', "fetch.bind(globalThis)('/');"],
  ['Response', 'Response.json.bind(Response)({});'],
  ['PerformanceObserver', 'return PerformanceObserver.supportedEntryTypes;'],
  ['Blob.prototype.text', 'Object.create(Blob.prototype).text();'],
  ['performance.mark', "performance.mark('a');"],
  ['events.getEventListeners', "require('events').getEventListeners({}, 'x');"],
  ['stream.duplexPair', "require('stream').duplexPair();"],
  ['fs.readFileSync', "require('fs').readFileSync('a');"],
] as const;

const TESTS = [
  "typeof Intl === 'undefined'",
  "typeof fetch !== 'function' || fetch('/')",
  '(globalThis.fetch ?? true)',
  "!('Blob' in globalThis)",
  '!globalThis.WeakRef',
  "fetch.bind(globalThis).name === 'bound fetch'",
  "Response.json.bind(Response).name === 'bound json'",
  '[process.stdout.write.bind(process.stdout)].length === 1',
  '!({} instanceof class extends WeakRef {})',
  '!Object(Object(util)).parseArgs',
  'globalThis.navigator?.userAgent === undefined',
  '(util.parseArgs ? false : true)',
  "!('parseArgs' in util)",
  'util.parseArgz === undefined',
  '!(process.stdout && process.stdout.isTTY)',
  '(() => { const { styleText: paint } = util; return paint ? paint() : true; })()',
  '(() => { const { parseEnv = () => true } = util; return parseEnv(); })()',
  '(() => { const Registry = globalThis.FinalizationRegistry; return !Registry; })()',
  '(() => { const { getSystemErrorMap } = util; return true; })()',
  '(() => { util.toUSVString = () => true; return util.toUSVString(); })()',
  '(() => { globalThis.Headers = class {}; return Boolean(new Headers()); })()',
];

/** Each case is on the line of its number plus 2. */
const moduleOf = (cases: readonly string[]): string =>
  `const util = require('node:util'), all = () => require('crypto'); exports.value = (at) => [\n${cases.join(',\n')}][at]();`;
const swallowed = USES.map(([, code]) => `() => { try { ${code} } catch {} return 1; }`);
const tested = TESTS.map((code) => `() => ${code}`);

describe.each([
  ['a file', 'sim/code.cjs', './code.cjs'],
  ['a package', 'node_modules/@some/code/index.js', '@some/code'],
])('in %s', (_, file, name) => {
  const load = (cases: readonly string[]) =>
    evaluator(
      {
        'sim/main.cjs': `exports.value = (at) => require('${name}').value(at);`,
        [file]: moduleOf(cases),
      },
      cases === swallowed ? { fs: false } : {},
    );
  let [use, probe] = [] as ((settings: Settings) => unknown)[];
  beforeAll(async () => {
    [use, probe] = await Promise.all([swallowed, tested].map(load));
  });

  test.each(USES.map((each, at) => [...each, at] as const))('%s in %s', (path, __, argument) => {
    const place = `${file}:${argument + 2}`;
    expect(() => use!({ argument })).toThrow(
      expect.objectContaining({ code: 'E_USAGE', path, message: expect.stringContaining(place) }),
    );
  });

  test.each(TESTS.map((each, at) => [each, at] as const))('%s holds', (__, argument) => {
    expect(probe!({ argument })).toBe(true);
  });
});

const loading = async (main: string, code = ''): Promise<unknown> =>
  (await evaluator({ 'sim/main.ts': main, 'node_modules/some/index.js': code }))();

ciTest("the error names the other missing members that the user's files call", async () => {
  const main = `import util from 'node:util'; import { createHmac } from 'node:crypto';
    export const value = () => [createHmac(), util.parseArgs(), util.inspect('process.chdir()'), \`\n  // \${1}\`];
    new Intl.Locale();`;
  await expect(loading(main)).rejects.toThrow(': crypto.createHmac, util.parseArgs.');
});

test('a package may try a feature while it loads', async () => {
  const code = 'try { exports.value = new Intl.Locale(); } catch { exports.value = 7; }';
  expect(await loading("export { value } from 'some';", code)).toBe(7);
});

test.each([
  'const { toUSVString } = util;\ntry { util.promisify(toUSVString); }',
  'const wrap = () => util.parseArgs.bind(util);\ntry { wrap(); }',
  'try { exports.kept = WeakRef; }',
])('a package that tries %j while it loads takes its fallback', async (attempt) => {
  const code = `const util = require('util'); ${attempt} catch { exports.value = 7; }`;
  expect(await loading("export { value } from 'some';", code)).toBe(7);
});

test('`localStorage` is undefined, as in Node', async () => {
  expect(await loading('exports.value = () => localStorage?.length ?? 7;')).toBe(7);
  const trying =
    'exports.value = () => { try { return localStorage.length; } catch { return 7; } };';
  expect(await loading(trying)).toBe(7);
});

test('a package may catch its call of a computed name', async () => {
  const run = await evaluator({
    'sim/main.js': "export { value } from 'some';",
    'node_modules/some/index.js':
      'exports.value = (key) => { try { return process[key](); } catch { return 7; } };',
  });
  expect(run({ argument: 'resourceUsage' })).toBe(7);
});

test('a package may wrap a missing function while it loads', async () => {
  const code =
    'try { Date(); } catch {}\nexports.value = fetch.bind(null).name;\ntry { Date(); } catch {}';
  expect(await loading("export { value } from 'some';", code)).toBe('bound fetch');
});

ciTest('a package may pass a missing value to a function that tests it', async () => {
  const code =
    'const has = (x) => Boolean(x);\nexports.value = [process.stdout, globalThis.fetch].some(has);';
  expect(await loading("export { value } from 'some';", code)).toBe(false);
});

ciTest.each([
  ['Intl', "import 'some';", 'new Intl.Locale();', /some.index\.js:1$/],
  ['Intl', '\ntry { new Intl.Locale(); } catch {}', '', /main\.ts:2$/],
  ['util.parseArgs', "import { parseArgs } from 'node:util';\nparseArgs({});", '', /main\.ts:2$/],
  ["require('fs')", "import 'some';", "require(['f', 's'].join(''));", /some.index\.js:1$/],
])('%s is reported at load in %j', async (path, main, code, source) => {
  await expect(loading(`${main} export const value = 1;`, code)).rejects.toMatchObject({
    code: 'E_USAGE',
    path,
    source: expect.stringMatching(source),
  });
});

ciTest('a use that only a restart reaches ends the simulation', async () => {
  const use = 'if (this.term > 0) try { new WeakRef(this); } catch {}';
  const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [
    ['    this.log = log;\n', `    this.log = log;\n${use}\n`],
  ]);
  expect(() => runSeeds(peer, 1, 20)).toThrow(
    expect.objectContaining({ code: 'E_USAGE', path: 'WeakRef' }),
  );
});
