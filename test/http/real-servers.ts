/** Runs the Express example as three real processes on loopback. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** The example listens on every interface, so its processes get this module first. It also answers `usageOf`. */
const PRELOAD = `import { Server } from 'node:http';
  const { listen } = Server.prototype;
  let calls = 0;
  Server.prototype.listen = function (port, done) {
    return listen.call(this.on('request', () => calls++), port, '127.0.0.1', done);
  };
  process.on('message', () => process.send({ calls, ...process.cpuUsage() }));`;

export interface RealServer {
  readonly url: string;
  readonly child: ChildProcess;
  readonly exit: Promise<unknown>;
}

async function freeUrls(): Promise<URL[]> {
  const listeners = [1, 2, 3].map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(listeners.map((each) => once(each, 'listening')));
  const addresses = listeners.map((each) => each.address());
  await Promise.all(listeners.map((each) => once(each.close(), 'close')));
  return addresses.map((each) => new URL(`http://127.0.0.1:${Object(each).port}`));
}

export async function startServers(): Promise<RealServer[]> {
  const urls = await freeUrls();
  const preload = `data:text/javascript,${encodeURIComponent(PRELOAD)}`;
  return urls.map((own) => {
    const peers = urls.filter((other) => other !== own).map(({ origin }) => origin);
    const child = spawn(process.execPath, ['--import', preload, 'examples/express/server.js'], {
      env: { PORT: own.port, PEERS: peers.join() },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    return { url: own.origin, child, exit: once(child, 'exit') };
  });
}

export async function killServers(servers: readonly RealServer[]): Promise<void> {
  for (const { child } of servers) child.kill('SIGKILL');
  await Promise.all(servers.map(({ exit }) => exit));
}

/** Returns the requests that a server has received, and its CPU microseconds. */
export async function usageOf({ child }: RealServer): Promise<NodeJS.CpuUsage & { calls: number }> {
  child.send('usage');
  return new Promise((resolve) => child.once('message', resolve));
}

/** Offers a request to each server in turn until a leader answers. Throws Error after many rounds. */
export async function ask(
  among: readonly RealServer[],
  key: string,
  body: object,
): Promise<{ server: RealServer; status: number; text: string | null | undefined }> {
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
