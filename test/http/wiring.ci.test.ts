/** A program starts in each of its usual forms, and a mistake in its wiring is never blamed on its Raft. */
import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { drawSeed } from '../../host/class/testing.ts';
import { runSchedule } from '../../sim/run.ts';
import { adding, edited, hostVariant, optionsOf, WITHOUT_EXPRESS } from './programs.ts';

const LISTEN = /app\.listen.*/;
const usageError = (message) => ({ code: 'E_USAGE', message: expect.stringMatching(message) });

const lazyPackage = (code) => ({
  'node_modules/lazy/index.js': "module.exports = () => require('./late.js');",
  'node_modules/lazy/late.js': code,
});

function expectWorks({ adapterTraits }) {
  expect(adapterTraits.failedTrial).toBeUndefined();
  expect(adapterTraits.caveats.flatMap(({ names }) => names)).toContain('missing timeouts');
  expect(adapterTraits.notes[0]).toMatch(
    /a vote is `granted: true`.*acknowledges.*a command is `value/,
  );
}

test.each(
  Object.entries({
    'CommonJS that tests for the main module': {
      server: [
        ["import http from 'node:http'", "const http = require('http')"],
        [LISTEN, 'if (require.main === module && !module.parent) $&'],
      ],
      // Node ignores a package with the name of one of its modules.
      files: { 'node_modules/http/index.js': 'throw new Error("the wrong http")' },
    },
    'an ES module that awaits at its top level': {
      server: [
        adding("import ms from 'only-esm'; await new Promise((done) => setTimeout(done, ms()));"),
        [
          LISTEN,
          "if (import.meta.url === 'file://' + process.argv[1]) $& await new Promise(() => {});",
        ],
      ],
      files: {
        'package.json': { type: 'module' },
        'node_modules/only-esm/package.json': { type: 'module', exports: './index.mjs' },
        'node_modules/only-esm/index.mjs': 'export default () => 5;',
      },
    },
    'TypeScript with arguments, and state in an instance': {
      options: { main: 'main.ts' },
      files: {
        'main.ts': edited(
          'server.js',
          WITHOUT_EXPRESS,
          [/process\.env\.PORT/g, 'process.argv[2]'],
          adding(
            "import './other.ts'; declare const absent: number; class Holder { constructor(private entries: object[]) {} } new Holder(log); new Holder([]);",
          ),
        ),
        'other.ts': 'let term: number = 0;',
      },
      adapter: [
        ['top } = await launch({', 'top, made } = await launch({ args: [3000 + id],'],
        ['= top;', "= top['main.ts'];"],
        ['return { role, term, votedFor, log', '$&: made.Holder.entries'],
      ],
    },
    'a called namespace, an unused kind of server, and names with ports': {
      server: [
        adding(
          "import * as make from 'maker'; import tls from 'tls'; make(class extends tls.Server {});",
        ),
        ['`http://localhost:', '`node-'],
      ],
      files: { 'node_modules/maker/index.js': 'module.exports = () => {};' },
    },
    'a program whose adapter stands in for another service': {
      server: [adding("fetch('http://localhost:81');")],
      adapter: [
        [
          'const env',
          "(await import('node:http')).createServer((_, response) => response.end()).listen(81); $&",
        ],
      ],
    },
    'a program with state in a closure, and with code that does without what fails': {
      server: [
        adding(`import load from 'lazy'; setTimeout(load, 5);
          (() => { const hidden = log; globalThis.peek = () => ({ hidden }); })();
          if (http.ServerResponse.prototype.writeEarlyHints) throw new Error('a gap exists');
          const é = 1; try { é++; é = 2; process.exit(); } catch {}`),
      ],
      adapter: [['return { role, term, votedFor, log', '$&: peek().hidden']],
      files: lazyPackage("try { process.binding('buffer'); } catch {}"),
    },
    'a program that binds a missing function for its shutdown': {
      server: [
        adding("import { promisify } from 'node:util';"),
        [LISTEN, "$& process.on('SIGTERM', promisify(app.getConnections.bind(app)));"],
      ],
    },
    'a program with a `require` that never runs': {
      server: [
        adding(
          "import load from 'lazy'; process.on('SIGTERM', () => [load(), require('absent'), import('./absent.js')]);",
        ),
      ],
      files: lazyPackage("require('./absent.js');"),
    },
    'a command in a list': { adapter: [['value: command', "value: ['set', command]"]] },
    'listeners for uncaught errors': {
      server: [
        adding(`process.on('unhandledRejection', () => {}).on('uncaughtException', () => {});
      Promise.reject(new Error('a')); setImmediate(() => { throw new Error('b'); });`),
      ],
    },
  }),
)('%s runs', async (_, variant) => expectWorks(await hostVariant(variant)));

test('hostRaft.sync runs a program', () => expectWorks(hostRaft.sync(optionsOf({}))));

test.each(
  [
    [
      { adapter: [['PORT: 3000', 'PORT: 4000']] },
      /server 1 listens on port 4001, but its `address` is localhost:3001\. Correct/,
    ],
    [
      { adapter: [['PORT: 3000', 'PORT: 3001']] },
      /server 1 listens on port 3002, which `address` gives to server 2\. Pass port 3001/,
    ],
    [{ server: [[LISTEN, '']] }, /server 1 runs the file `main`, but never listens\.$/],
    [
      { server: [adding('process.env.NAME.trim();')] },
      /server 1 fails as it starts: .*trim.*\(server\.js:\d+\)\.$/,
    ],
    [
      { adapter: [['others.map(address)', 'others.map((n) => `http://node${n}`)']] },
      /POST \/vote to node2:80, which is the `address` of no server/,
    ],
    [{ adapter: [['PEERS', 'OTHERS']] }, /no server ever sends a request to another\.$/],
    [
      {
        server: [adding("import './injected.ts';")],
        files: {
          'injected.ts': `Reflect.metadata = (_, types) => (it) => void (it.types = types);
            const inject = (it) => void it.types.length;
            @inject class Service { constructor(log: Map) {} }`,
          'tsconfig.json': {
            compilerOptions: { experimentalDecorators: true, emitDecoratorMetadata: true },
          },
        },
      },
      /raft-sim does not support `emitDecoratorMetadata`, which applies to .*injected\.ts\. Compile/,
    ],
    [
      {
        server: [
          adding("import load from 'lazy'; setTimeout(() => { try { load(); } catch {} }, 5);"),
        ],
        files: lazyPackage("process.binding('buffer');"),
      },
      /the package lazy .*uses `process\.binding`/,
    ],
    [
      { adapter: [['const { role', 'const { state: role']] },
      /adapter\.ts:\d+: `top\.state` is no top-level variable.* role, term,.*`globalThis\.peek = /,
    ],
    [
      { server: [adding("import './other.js';")], files: { 'other.js': 'let term = 0;' } },
      /both other\.js and server\.js .*`top\['other\.js'\]\.term`/,
    ],
    [
      { adapter: [['commitIndex, matchIndex };', 'commitIndex: commitIndex - 1 };']] },
      /`show` cannot be read: show\(\)\.commitIndex is -1/,
    ],
    [{ adapter: [['commitIndex, matchIndex };', '};']] }, /`show` returns no `commitIndex`/],
    [
      { adapter: [['/keys/x', '/key']] },
      /no proposed command reaches the leader's `log` \(.*\/key answered 404/,
    ],
    [
      { adapter: [['value: command', 'value: `set ${command}`']] },
      /is only part of a value in the entry/,
    ],
    [
      { server: [adding("fetch('http://localhost:81');")] },
      /ends because nothing listens at localhost:81/,
    ],
    [
      {
        server: [adding("import load from 'lazy'; load();")],
        files: lazyPackage(
          "try { require(String('plugin')); } catch (error) { throw new Error('no plugin:\\n' + error.message); }",
        ),
      },
      /no plugin: Cannot find module 'plugin' \(raft-sim loads .*`stubs`/,
    ],
    [{ options: { main: 'absent.js' } }, /at main: found "absent\.js"/],
    [
      { server: [adding("import net from 'net'; try { net.connect(); } catch {}")] },
      /server\.js:\d+: .* uses `net\.connect`.* does not simulate sockets.*class-tutorial/,
    ],
    [
      { server: [['headers: {', "$& upgrade: 'websocket',"]] },
      /upgrades and WebSocket are not simulated/,
    ],
    [
      {
        server: [adding("import attempt from 'helper'; setTimeout(attempt, 5);")],
        files: {
          'node_modules/helper/index.js':
            "const url = require('url');\nmodule.exports = () => { try { url.domainToASCII('a'); } catch {} };",
        },
      },
      /the package helper uses `url\.domainToASCII`/,
    ],
  ].map(([variant, message]) => [message, variant]),
)('a usage error says %s', async (message, variant) => {
  await expect(hostVariant(variant)).rejects.toMatchObject(usageError(message));
});

test.each(
  Object.entries({
    'loopback addresses with one port': {
      server: [[/const self = .*/, 'const self = process.env.SELF;']],
      adapter: [
        ['localhost:${3000 + server}', '127.0.0.${server}:7000'],
        ['3000 + id', '7000, SELF: address(id)'],
      ],
    },
    'ids in its routes': { server: [[/\$\{peer\}\/\w+/g, '$&/${peer.at(-1)}']] },
    'another service on the next port': {
      server: [
        ['function startElection() {', "$& fetch('http://localhost:3005/news').catch(() => {});"],
      ],
    },
  }),
)('a cluster of four with %s passes', async (_, variant) => {
  expect(run(await hostVariant(variant), { seed: 1, servers: 4 }).verdict).toBe('pass');
});

test.each([
  [3, 5],
  [5, 3],
])('a fixed list of %d servers works, and names its size in a run of %d', async (size, servers) => {
  const list = `[1, 2, 3, 4, 5].slice(0, ${size}).map((n) => 'http://localhost:300' + n).filter((each) => each !== self)`;
  const peer = await hostVariant({ server: [[/const peers = .*/, `const peers = ${list};`]] });
  expectWorks(peer);
  expect(() => run(peer, { seed: 1, servers })).toThrow(
    expect.objectContaining(usageError(`--servers ${size}`)),
  );
});

test('an assignment to a constant in a pattern is named', async () => {
  const server = [adding('const fixed = 1; ({ fixed } = {});')];
  await expect(hostVariant({ server })).rejects.toThrow('"fixed" because it is a constant');
});

test('an argument that Node rejects is named first', async () => {
  const server = [
    ['timeout(REQUEST_MS)', "timeout('250')"],
    adding("process.on('unhandledRejection', () => {});"),
  ];
  await expect(hostVariant({ server })).rejects.toMatchObject(
    usageError(
      /adapter\.ts: the program caught the error TypeError: The "delay" .*server\.js:\d+.* no server ever/,
    ),
  );
});

test('the search for swallowed errors gets past a bound gap', async () => {
  const server = [[LISTEN, "app.getConnections.bind(app); try { JSON.parse('{'); } catch {}"]];
  await expect(hostVariant({ server })).rejects.toMatchObject(usageError(/SyntaxError/));
});

test('a request that only the trial run has cut is no swallowed error', async () => {
  const { adapterTraits } = await hostVariant({
    adapter: [['matchIndex };', '...{ commitIndex: 0 } };']],
  });
  expect(adapterTraits.failedTrial.caught()).toEqual([]);
});

test('an uncaught error that ends the trial run ends other runs too', async () => {
  const { peer, schedule } = drawSeed(
    await hostVariant({ server: [['timeout(REQUEST_MS)', "timeout('250')"]] }),
    1,
  );
  expect(runSchedule(peer, schedule).violation.property).toBe('Peer Contract');
});
