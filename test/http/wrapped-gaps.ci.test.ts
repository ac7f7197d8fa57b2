/** Wrapping a missing function gives what it gives on Node, and only its call is refused. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { bundleGuest, registerBundle } from '../../host/bundle/bundle.ts';
import { missingNames } from '../../host/bundle/missing-names.ts';
import { nodeRealms } from '../../host/realm/node-realm.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

const WRAPPERS = [
  'server.getConnections.bind(server)',
  'server[key].bind(server)',
  'util.promisify(server.getConnections.bind(server))',
  'util.promisify(server.getConnections).bind(server)',
  'util.promisify(server.getConnections)',
  'util.promisify(server[key])',
  'util.callbackify(server.getConnections)',
  "util.deprecate(server.getConnections, 'old')",
  'Function.prototype.call.bind(server.getConnections)',
  '(server.getConnections = spy(server.getConnections))',
];
const FACTS = [
  'new Date(0).constructor.toString()',
  'Function.prototype.toString.call(new Date(0).constructor)',
  'String(Function.prototype.toString)',
  'server.getConnections.name',
  'server.getConnections.length',
  'server.getConnections.isSpy',
  'server.getConnections.bind(server).name',
  'util.promisify(server.getConnections).length',
  'typeof server.getConnections.toString()',
  'Object.keys({ ...server.getConnections })',
  "Object.getPrototypeOf(class extends require('worker_threads').Worker {}).name",
];
const FEATURE_TEST = '[isFunction(server.getConnections)]';
const CONNECT = `void http.request('http://localhost').on('socket', (socket) => socket.on('connect', () => console.log('1')))`;
const FALLBACKS = [
  'bound(server[key])',
  'bind(server[key])',
  'tried(server[key])',
  'picked(key)',
  'early(server[key])',
  'chosen(server[key])',
];
const CASES = [...FALLBACKS, ...WRAPPERS, ...FACTS, FEATURE_TEST, CONNECT];

const CODE = `const http = require('http'), util = require('util');
  const server = http.createServer(), key = String('getConnections');
  const isFunction = (value) => typeof value === 'function';
  function bound(it) { return isFunction(it) ? it.bind(server) : 'fallback'; }
  function bind(it) { return it ? it.bind(server) : 'fallback'; }
  function tried(it) { try { return it.bind(server); } catch { return 'fallback'; } }
  function picked(it) { try { return server[it].bind(server); } catch { return 'fallback'; } }
  function chosen(it) { const call = () => it(); return isFunction(it) ? call : 'fallback'; }
  function early(it) { return isFunction(arguments[0]) ? it.bind(server) : 'fallback'; }
  function spy(original) {
    original.isSpied = true;
    const wrapper = Object.assign(function (...args) { return original.apply(this, args); }, original);
    return Object.defineProperty(wrapper, 'length', { value: original.length });
  }
  module.exports = [${CASES.map((code) => `() => { return ${code}; }`).join(',\n')}];`;

describe.each([
  ['cases.js', './cases.js'],
  ['node_modules/cases/index.js', 'cases'],
])('in %s', (file, name) => {
  let cwd, missing, realms;
  beforeAll(async () => {
    cwd = writeFiles(temporaryFolder(), {
      [file]: CODE,
      'adapter.js':
        'export default ({ launch, options }) => launch({ address: (n) => `localhost:${n}`, env: options });',
      'main.cjs': `const made = require('${name}')[process.env.AT]();
        console.log(JSON.stringify([typeof made, made]));
        if (process.env.CALLS) setImmediate(() => { try { made(() => {}); } catch {} });`,
    });
    const entry = join(cwd, 'adapter.js');
    const bundle = await bundleGuest(entry, {}, { main: join(cwd, 'main.cjs') });
    registerBundle(entry, bundle);
    missing = missingNames(bundle);
    realms = nodeRealms(bundle, true, { missing: missing.hook });
  });

  function inRealm(code, { CALLS = '' } = {}) {
    const printed = [];
    const realm = realms.create({
      print: ([text]) => printed.push(JSON.parse(text)),
      fail: ({ stack }) => printed.push(stack),
      nowMs: () => 0,
    });
    const options = { AT: CASES.indexOf(code), CALLS };
    realm.ask({
      kind: 'start',
      id: 1,
      peers: [1],
      options,
      isTyped: true,
      startedMs: 0,
    });
    realm.ask({ kind: 'immediates' });
    missing.requireNone();
    return printed;
  }

  test.each(WRAPPERS)('%s is refused only when it is called', (code) => {
    expect(inRealm(code)).toEqual([['function', null]]);
    expect(() => inRealm(code, { CALLS: 'yes' })).toThrow(
      expect.objectContaining({ code: 'E_USAGE', path: 'http.Server.prototype.getConnections' }),
    );
  });

  test.each(FACTS)('%s is as on Node', (code) => {
    const env = { AT: String(CASES.indexOf(code)) };
    const real = execFileSync(process.execPath, ['main.cjs'], { cwd, env, encoding: 'utf8' });
    expect(inRealm(code)).toEqual([JSON.parse(real)]);
  });

  test("a package's test finds no such method", () => {
    expect(inRealm(FEATURE_TEST)).toEqual([['object', [name !== 'cases']]]);
  });

  test.each(FALLBACKS)('%s takes its fallback only in a package', (code) => {
    expect(inRealm(code)).toEqual([name === 'cases' ? ['string', 'fallback'] : ['function', null]]);
  });

  test('a socket emits `connect`', () => {
    expect(inRealm(CONNECT)).toContain(1);
  });
});
