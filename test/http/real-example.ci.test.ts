// @isolated: it waits for processes, which would hold up a batch.
/** Runs the Express example as three real processes on loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';

jest.setTimeout(120_000);

/** The example listens on every interface, so its processes get this module first. */
const ON_LOOPBACK = `import { Server } from 'node:http';
  const { listen } = Server.prototype;
  Server.prototype.listen = function (port, done) { return listen.call(this, port, '127.0.0.1', done); };`;

let servers;

beforeEach(async () => {
  const listeners = [1, 2, 3].map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(listeners.map((each) => once(each, 'listening')));
  const ports = listeners.map((each) => each.address().port);
  await Promise.all(listeners.map((each) => once(each.close(), 'close')));
  const urlOf = (port) => `http://127.0.0.1:${port}`;
  const words = [
    '--import',
    `data:text/javascript,${encodeURIComponent(ON_LOOPBACK)}`,
    'examples/express/server.js',
  ];
  servers = ports.map((port) => {
    const env = {
      PORT: port,
      PEERS: ports
        .filter((other) => other !== port)
        .map(urlOf)
        .join(),
    };
    const child = spawn(process.execPath, words, { env, stdio: 'ignore' });
    return { url: urlOf(port), child, exit: once(child, 'exit') };
  });
});

afterEach(async () => {
  for (const { child } of servers) child.kill('SIGKILL');
  await Promise.all(servers.map(({ exit }) => exit));
});

/** Offers a request to each server in turn until a leader answers. Throws Error after many rounds. */
async function ask(among, key, body) {
  for (let round = 0; round < 300; round++) {
    for (const server of among) {
      const options = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(5_000),
      };
      const response = await fetch(`${server.url}/keys/${key}`, options).catch(() => null);
      const text = await response?.text().catch(() => null);
      if (response?.ok || response?.status === 413)
        return { server, status: response.status, text };
    }
    await sleep(50);
  }
  throw new Error('no leader has answered');
}

async function readAfter(signal, leader, key) {
  leader.child.kill(signal);
  const others = servers.filter((each) => each !== leader);
  return JSON.parse((await ask(others, key, {})).text).value;
}

test('the others go on while the leader is stopped', async () => {
  const { server } = await ask(servers, 'x', { value: 'a' });
  expect(await readAfter('SIGSTOP', server, 'x')).toBe('a');
});

test('a new leader replicates 200 writes of 1 kB, and the largest one that is accepted', async () => {
  let { server } = await ask(servers, 'x', { value: 'v'.repeat(99_900) });
  expect((await ask(servers, 'x', { value: 'v'.repeat(100_000) })).status).toBe(413);
  for (let count = 1; count <= 200; count++)
    ({ server } = await ask([server, ...servers], 'y', { value: String(count).padEnd(1_000) }));
  expect(await readAfter('SIGKILL', server, 'y')).toBe('200'.padEnd(1_000));
});
