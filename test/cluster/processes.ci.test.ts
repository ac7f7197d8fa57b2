/** The repaired template serves clients from real processes, which are killed and restarted. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { eventually } from '../../cli/watch/testing.ts';
import type { Answer, Operation } from '../../examples/cluster/driver.ts';
import { encode } from '../../examples/cluster/encoding.ts';
import { HOST, MAX_FRAME_BYTES } from '../../examples/cluster/network.ts';
import { run } from '../command-line.ts';
import { repairedTemplate } from '../pure-template.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const IDS = [1, 2, 3];
const template = repairedTemplate();
const running = new Map<ChildProcess, Promise<unknown>>();
let ports: number[];
let data: string;
let history: object[];
let leader: number;
let operations = 0;

// Compiling once is much faster than starting every process with tsx.
beforeAll(() =>
  build({
    entryPoints: { main: 'examples/cluster/main.ts', peer: join(template, 'peer.ts') },
    outdir: template,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
  }),
);

beforeEach(async () => {
  const listeners = IDS.map(() => createServer().listen(0, HOST));
  await Promise.all(listeners.map((each) => once(each, 'listening')));
  ports = listeners.map((each) => (each.address() as AddressInfo).port);
  await Promise.all(listeners.map((each) => once(each.close(), 'close')));
  [data, history, leader] = [temporaryFolder(), [], 1];
});

afterEach(async () => {
  await kill(...running.keys());
  // This stops the clients of a test that has failed.
  running.clear();
});

/** Starts one server, or all three with one command, and waits until they listen. */
async function start(id?: number, peer = 'peer'): Promise<ChildProcess> {
  const flags = [
    `--peer=${template}/${peer}.mjs#raft`,
    `--ports=${ports.join()}`,
    `--data=${data}`,
  ];
  if (id !== undefined) flags.push(`--id=${id}`);
  const child = spawn(process.execPath, [join(template, 'main.mjs'), ...flags]);
  running.set(child, once(child, 'close'));
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  let awaited = id === undefined ? IDS.length : 1;
  for await (const line of createInterface(child.stdout)) {
    expect(line).toContain('listens on 127.0.0.1:');
    if (--awaited === 0) return child;
  }
  await running.get(child);
  throw new Error(errors);
}

/** Resolves once the processes have ended, with all the servers that share their output. */
async function kill(...children: ChildProcess[]): Promise<void> {
  for (const child of children) child.kill('SIGKILL');
  for (const child of children) await running.get(child);
}

/** Returns what a server sends until it closes the connection, or until the connection breaks. */
function exchange(id: number, method: 'write' | 'end', text: string): Promise<string> {
  return new Promise((resolve) => {
    let received = '';
    const socket = connect(ports[id - 1]!, HOST).on('data', (chunk) => (received += String(chunk)));
    for (const event of ['error', 'close']) socket.on(event, () => resolve(received));
    socket[method](text);
  });
}

/** Records attempts of an operation until one succeeds. Each writes a value of its own. */
async function perform(f: Operation['f'], key: string): Promise<void> {
  for (let id = leader; running.size > 0; id = (id % IDS.length) + 1) {
    const client = ++operations;
    const operation = { f, key, value: f === 'write' ? `v${client}` : null };
    history.push({ process: client, type: 'invoke', ...operation });
    const text = await exchange(id, 'end', `${JSON.stringify(operation)}\n`);
    const answer: Answer = text === '' ? { type: 'info' } : JSON.parse(text);
    history.push({ process: client, ...operation, ...answer });
    if (answer.type === 'ok') {
      leader = id;
      return;
    }
    await sleep(50);
  }
}

/** Four clients keep working before, during and after the fault. */
async function underLoad(fault: () => Promise<void>): Promise<void> {
  let answers = 0;
  let last = Infinity;
  const clients = [0, 1, 2, 3].map(async (client) => {
    for (; answers < last && running.size > 0; answers++) {
      await perform(client < 2 ? 'write' : 'read', `k${answers % 3}`);
    }
  });
  await eventually(() => answers >= 40);
  await fault();
  last = answers + 40;
  await Promise.all(clients);
}

function checkHistory(): ReturnType<typeof run> {
  const path = join(template, 'history.json');
  writeFileSync(path, JSON.stringify(history));
  return run('check-history', path);
}

test('the history stays linearizable through kills, until the servers forget their logs', async () => {
  const servers = await Promise.all(IDS.map((id) => start(id)));
  await perform('write', 'first');
  await underLoad(async () => {
    const killed = leader;
    await kill(servers[killed - 1]!);
    await perform('write', 'without the first leader');
    await start(killed);
  });
  await underLoad(async () => {
    await kill(...running.keys());
    await start();
  });
  await perform('read', 'first');
  await perform('read', 'without the first leader');
  expect(await checkHistory()).toMatchObject({ code: 0 });

  await kill(...running.keys());
  rmSync(data, { recursive: true });
  await start();
  await perform('read', 'first');
  expect(await checkHistory()).toMatchObject({ code: 1 });
});

test('an oversized message is logged by name', async () => {
  writeFileSync(
    join(template, 'padded.mjs'),
    `import { raft as plain } from './peer.mjs';
    const message = { type: 'Padded', padding: ' '.repeat(${MAX_FRAME_BYTES}) };
    const effects = [{ type: 'send', to: 2, message, requires: 0 }, { type: 'setTimer', timer: 'again', minUs: 1e5, maxUs: 1e5 }];
    export const raft = { ...plain, step: (_, state) => ({ state, effects }) };`,
  );
  const [text] = await once((await start(1, 'padded')).stderr, 'data');
  expect(String(text)).toMatch(
    /^n1 dropped Padded to n2: its \d+ bytes exceed the limit of 1048576\n/,
  );
});

test('a bad frame closes its connection, and the servers continue', async () => {
  await Promise.all([1, 2].map((id) => start(id)));
  const message = encode({ type: 'RequestVoteReply', term: 0, voteGranted: false });
  const malformed = [
    null,
    { f: 'write', key: 'a' },
    { f: 'write', key: 'a', value: 'b'.repeat(5000) },
    ...[1, 2.5, 4].map((from) => ({ from, message })),
    ...[message.slice(1), encode(null), {}].map((other) => ({ from: 2, message: other })),
  ].map((frame) => `${JSON.stringify(frame)}\n`);
  const padding = ' '.repeat(MAX_FRAME_BYTES + 1);
  for (const text of [...malformed, '{\n', padding, `${padding}{"f":"read","key":"a"}\n`]) {
    expect(await exchange(1, 'write', text)).toBe('');
  }
  await expect(start(1)).rejects.toThrow('EADDRINUSE');
  await perform('write', 'a');
  expect(history.at(-1)).toMatchObject({ type: 'ok' });
});
