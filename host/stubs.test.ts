/** What a stub or a realm lacks is a usage error, whose advice names what the user can replace. */
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { evaluator } from './realm/testing.ts';

const CLASSES = 'class Base { end() { return true; } } class Request extends Base {}';
const ES_MODULE = `${CLASSES} export { Request }; export const log = { info() {} }; export default { Request };`;
const COMMON_JS = `${CLASSES} module.exports = { Request, log: { info() {} } };`;

const USES = [
  'stub.abort()',
  'new stub.abort()',
  'stub.abort.bind(stub)()',
  'const { abort } = stub; abort()',
  'const { code } = stub.abort',
  'new stub.Request().abort()',
  'stub.log.abort()',
];
const TESTS = [
  "typeof stub.abort === 'undefined'",
  '!stub.abort?.()',
  '[stub.abort.bind(stub)].length === 1',
  '!(stub.abort && stub.abort())',
  '[stub.abort].includes(undefined)',
  '(() => { const { stop } = stub; return stop ? stop() : true; })()',
  '!new stub.Request().abort',
  'Promise.resolve(new stub.Request()).then((request) => request.end())',
];

describe.each([
  ["import * as stub from 'wire';", ES_MODULE],
  ["const stub = require('wire');", ES_MODULE],
  ["import * as stub from 'wire';", COMMON_JS],
  ["import stub from 'wire';", false],
])('%s of %s', (statement, stub) => {
  // An empty stub has no exports whose members could be missing.
  const fits = (code) => stub !== false || !/Request|log/.test(code);
  let run;
  beforeAll(async () => {
    const cases = [
      ...USES.map((code) => `() => { ${code}; }`),
      ...TESTS.map((code) => `() => ${code}`),
      ...USES.map((code) => `() => { try { ${code}; } catch (error) { return error.name; } }`),
    ];
    const main = `${statement} export const value = (at) => [\n${cases.join(',\n')}][at]();`;
    run = await evaluator(
      { 'sim/main.js': main, 'sim/stub.js': stub || '' },
      { wire: stub && './stub.js' },
    );
  });

  test.each(USES.filter(fits))('%s is a usage error, unless it is caught', (code) => {
    const argument = USES.indexOf(code);
    const message = expect.stringContaining(
      `main.js:${argument + 2}: the stub for 'wire' lacks \`abort\``,
    );
    expect(() => run({ argument })).toThrow(expect.objectContaining({ code: 'E_USAGE', message }));
    expect(run({ argument: USES.length + TESTS.length + argument })).toBe('TypeError');
  });

  test.each(TESTS.filter(fits))('%s holds', (code) => {
    expect(run({ argument: USES.length + TESTS.indexOf(code) })).toBe(true);
  });
});

test("a stub of one of Node's classes lacks a method", async () => {
  const files = {
    'sim/main.js':
      "import http from 'node:http'; export const value = () => http.request().abort();",
    'sim/http.js':
      'export class ClientRequest {} export default { request: () => new ClientRequest() };',
  };
  expect(await evaluator(files, { http: './http.js' })).toThrow(
    "the stub for 'http' lacks `abort`",
  );
});

describe('the advice names the package that the user imports', () => {
  const files = {
    'sim/main.js': "import '@some/rpc'; export const value = 1;",
    'node_modules/@some/rpc/index.js': "require('channel');",
    'node_modules/channel/index.js': "const { HTTP2_HEADER_PATH } = require('http2').constants;",
  };

  test('if a module is missing', async () => {
    expect(await evaluator(files)).toThrow("`stubs: { '@some/rpc': false }`");
  });

  test('if it uses an empty module', async () => {
    const using = {
      ...files,
      'node_modules/channel/index.js': "import { connect } from 'http2'; connect('a');",
    };
    expect(await evaluator(using)).toThrow(/Sockets are not simulated.*`stubs: \{ '@some\/rpc': /);
  });

  test('if a member of an empty stub is missing', async () => {
    const message = expect.stringContaining("stubs: { '@some/rpc': ");
    expect(await evaluator(files, { http2: false })).toThrow(
      expect.objectContaining({ code: 'E_USAGE', path: 'http2.constants', message }),
    );
  });
});

test("only the bundler's warnings that predict an error are shown", async () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  await evaluator({
    'sim/main.ts':
      "import * as frame from './frame.cjs';\nexport const value = () => frame({ a: 1, a: 2 });",
    'sim/frame.cjs': 'module.exports = (message) => message;',
  });
  const texts = warn.mock.calls.map(([text]) => text);
  warn.mockRestore();
  expect(texts).toEqual([expect.stringMatching(/main\.ts:2: Calling "frame" .* default import/)]);
});
