/** The same HTTP clients and servers run on Node and in a realm, and see the same. */
import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from '@jest/globals';
import { bundleGuest, registerBundle } from '../../host/bundle/bundle.ts';
import { missingNames } from '../../host/bundle/missing-names.ts';
import { nodeRealms } from '../../host/realm/node-realm.ts';
import { installFrameworks } from './programs.ts';

let bundle;
let cwd;

beforeAll(async () => {
  cwd = installFrameworks();
  for (const file of ['compared-adapter.js', 'clients.cjs', 'servers.cjs'])
    cpSync(join('test/http', file), join(cwd, file));
  const entry = join(cwd, 'compared-adapter.js');
  bundle = await bundleGuest(entry, {}, { main: join(cwd, 'servers.cjs') });
  registerBundle(entry, bundle);
});

async function onNode(FRAMEWORK) {
  const script = `const server = require('./servers.cjs').on('listening', async () => {
    const outcomes = await require('./clients.cjs')('http://127.0.0.1:' + server.address().port);
    process.stdout.write(outcomes, () => process.exit());
  });`;
  const options = { cwd, env: { FRAMEWORK, PORT: '0', NODE_ENV: 'test' } };
  return JSON.parse((await promisify(execFile)(process.execPath, ['-e', script], options)).stdout);
}

/** Connects two servers by a network that takes a millisecond, and loses the replies of `/lost`. */
function inRealm(framework) {
  const missing = missingNames(bundle);
  const realms = nodeRealms(bundle, true, { missing: missing.hook });
  const [printed, failures, loopbacks] = [[], [], []];
  const events = new Map();
  let nowMs = 0;
  const schedule = (to, input, ms, key = input) => events.set(key, { to, input, atMs: nowMs + ms });
  const servers = [1, 2].map((id) => {
    const settings = { peers: [1, 2], isTyped: true, callTimeoutMs: 1_000, startedMs: 0 };
    schedule(id, { kind: 'start', id, options: { framework }, ...settings }, id);
    return realms.create({
      call: (to, body, call) =>
        schedule(to, { kind: 'call', from: id, body, envelope: { call, body } }, 1),
      reply(to, body, request) {
        if (request.body.$type !== 'GET /lost')
          schedule(to, { kind: 'reply', call: request.call, body }, 1);
      },
      setTimer: (timer, ms) => schedule(id, { kind: 'timer', id: timer }, ms, `${id} ${timer}`),
      clearTimer: (timer) => events.delete(`${id} ${timer}`),
      print: ([text]) => printed.push(text),
      fail: ({ stack }) => failures.push(stack),
      nowMs: () => nowMs,
      noteTraffic: ({ kind, route }) => kind === 'loopback' && loopbacks.push(route),
      word: () => 1,
      started() {},
    });
  });
  while (events.size > 0 && printed.length + failures.length === 0) {
    const [[key, { to, input, atMs }]] = [...events].toSorted(([, a], [, b]) => a.atMs - b.atMs);
    events.delete(key);
    nowMs = atMs;
    if (servers[to - 1].ask(input)) schedule(to, { kind: 'immediates' }, 0);
  }
  missing.requireNone();
  expect([failures, realms.findChange()]).toEqual([[], null]);
  expect(loopbacks).toEqual(['GET /self']);
  return JSON.parse(printed[0]);
}

/** The outcomes on Node and in a realm, where they differ. The fault model or realm/program.ts lists each. */
const DIFFERENCES = {
  'no reply and no timeout': ['still waiting', ['ECONNRESET']],
  'headers of the platform': [true, false],
};

test.each(['Express 4', 'Express 5', 'Fastify'])(
  'axios, fetch and node:http see the same of %s',
  async (framework) => {
    const [real, simulated] = [await onNode(framework), inRealm(framework)];
    for (const [name, outcomes] of Object.entries(DIFFERENCES)) {
      expect([real[name], simulated[name]]).toEqual(outcomes);
      simulated[name] = real[name];
    }
    expect(simulated).toEqual(real);
    expect(real).toMatchObject({
      'axios text': [200, 'héllo'],
      'axios lost reply': { code: 'ECONNABORTED' },
      'fetch stopped server': { code: 'ECONNREFUSED' },
    });
  },
);
