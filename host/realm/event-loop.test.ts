/** A realm's promises, timers and globals, compared with those of Node. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { Sequence } from '../../sim/random/choose.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { simulate } from '../../sim/simulate.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { hostScript } from '../class/testing.ts';
import { hostRaft } from '../host-raft.ts';
import { hideWarnings } from '../../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_STORES_NOTHING');

const folder = temporaryFolder();

/** Runs the servers for two seconds, and returns the violation or else their terms. */
function outcome(peer: Peer, peers = 1): string | number[] {
  const clients = { ...CALM_CONFIG.clients, count: 0 };
  const config = { ...CALM_CONFIG, peers, clients, healAtUs: 2e6, durationUs: 2e6 };
  const simulation = simulate({ peer, seed: 1, config, faults: [], invariants: [] });
  simulation.run();
  return simulation.violation?.message ?? simulation.nodes.slice(1).map(({ view }) => view.term);
}

/**
 * Generates a program that logs numbers from nested callbacks. `later` starts a macrotask. Node does
 * not order different kinds of those, so a program has only one.
 */
function program(draw: Sequence, later: 'setImmediate' | 'setTimeout'): string {
  let count = 0;
  const block = (depth: number): string =>
    Array.from({ length: depth === 0 ? 0 : draw.int(1, 2) }, () => statement(depth - 1)).join('') +
    `log(${count++});`;
  const promise = (depth: number): string =>
    draw.pick<() => string>([
      () => 'Promise.resolve()',
      () => 'Promise.reject(1)',
      () => '({ then(done) { done(); } })',
      () => `new Promise((done) => { ${block(depth)} ${later}(done); })`,
      () => `new Promise((done) => done(${inner(depth)}))`,
      () => `(async () => { ${block(depth)} await ${inner(depth)}; log(${count++}); })()`,
      () => `(async () => ${inner(depth)})()`,
      () =>
        `Promise.resolve(${inner(depth)}).then(() => { ${block(depth)} return ${inner(depth)}; })`,
      () => `Promise.resolve(${inner(depth)}).finally(() => ${inner(depth)})`,
      () =>
        `Promise.${draw.pick(['all', 'race', 'any', 'allSettled'])}([${inner(depth)}, ${inner(depth)}])`,
    ])();
  const inner = (depth: number): string => (depth === 0 ? '0' : promise(depth - 1));
  const statement = (depth: number): string =>
    draw.pick<() => string>([
      () => `queueMicrotask(() => { ${block(depth)} });`,
      () => `process.nextTick(() => { ${block(depth)} });`,
      () => `handles.push(${later}(() => { ${block(depth)} }));`,
      () => `${later.replace('set', 'clear')}(handles[${draw.int(0, 3)}]);`,
      () =>
        `Promise.resolve(${promise(depth)}).then(() => log(${count++}), () => log(${count++}));`,
      () => `(async () => { try { await ${promise(depth)}; } catch {} ${block(depth)} })();`,
    ])();
  return `(log) => { const handles = []; ${later}(() => { ${block(4)} }); }`;
}

ciTest('callbacks run in the same order as in Node', async () => {
  const programs = Array.from({ length: sized(30) }, (_, low) =>
    program(
      new Sequence({ high: 0, low }, 'program'),
      low % 2 === 0 ? 'setTimeout' : 'setImmediate',
    ),
  );
  const start = `const logs = [${programs.join(',\n')}].map((run) => {
    const log = [];
    run((number) => log.push(number));
    return log;
  });`;
  const input = `${start} process.on('exit', () => require('fs').writeFileSync(1, JSON.stringify(logs)));`;
  const expected = execFileSync(process.execPath, { input, encoding: 'utf8' });
  const peer = await hostScript(folder, `${start} setTimeout(() => io.store('logs', logs), 500);`);
  const simulation = simulate({ peer, seed: 1, config: { ...CALM_CONFIG, peers: 1 }, faults: [] });
  simulation.wakeAt(1e6, 0);
  simulation.run();
  expect(simulation.violation).toBeNull();
  expect(simulation.nodes[1]!.disk.blobs.get('logs')).toEqual(JSON.parse(expected));
  expect(expected.length).toBeGreaterThan(10 * programs.length);
});

describe.each([
  ['typed storage', true],
  ['`store`', false],
])('with %s', (_, isTyped) => {
  const host = (body: string): Promise<Peer> => hostScript(folder, body, isTyped);

  test('a spent handle cancels no other timer', async () => {
    const peer = await host(`const first = setTimeout(() => {
      setTimeout(() => term++, 5);
      clearTimeout(first);
      clearTimeout(Number(first));
    }, 5);`);
    expect(outcome(peer)).toEqual([1]);
  });

  ciTest('any number of calls and timers can be open', async () => {
    const peer = await host(`for (let i = 0; i < 600; i++) setTimeout(() => term++, 1500 - i);
      for (let i = 0; i < 600; i++) io.call(io.id, {}, 1).catch(() => {});`);
    expect(outcome(peer)).toEqual([600]);
  });
});

ciTest.each([
  ['a module', 'term = ++starts;'],
  ['a function', 'term = Object.assign(boot, { n: (boot.n ?? 0) + 1 }).n;'],
  ['a global', 'globalThis.n ??= 0; n++; setTimeout(() => (term = n), 10);'],
  ['a built-in', 'Array.prototype.n ??= 0; term = ++Array.prototype.n;'],
  ['the environment', 'process.env.N ??= 0; term = ++process.env.N;'],
])('servers and runs share no state in %s', async (_, body) => {
  const peer = await hostScript(folder, body);
  expect([outcome(peer, 3), outcome(peer, 1)]).toEqual([[1, 1, 1], [1]]);
});

describe('a change of a shared object that only some runs make', () => {
  const refusal = (name: string): unknown =>
    expect.objectContaining({ code: 'E_USAGE', found: expect.stringContaining(` ${name},`) });

  ciTest.each([
    ['Math.leak', 'Math.leak = 1;'],
    ['Math.leak', "Math.leak = 1; throw new Error('misleading');"],
    ['Array.prototype.at', 'setTimeout(() => delete Array.prototype.at, 10);'],
    ['globalThis.Symbol(n)', "globalThis[Symbol.for('n')] = 1;"],
    ['globalThis.Map', 'globalThis.Map = Set;'],
    ['process.argv.length', "process.argv.push('a');"],
    ['Iterator.prototype.n', 'Object.getPrototypeOf(Object.getPrototypeOf([].keys())).n = 1;'],
    ['Set.prototype.__proto__', 'Object.setPrototypeOf(Set.prototype, {});'],
  ])('ends that run with an error: %s', async (name, code) => {
    const peer = await hostScript(folder, `if (io.peers.length === 2) { ${code} }`);
    expect(outcome(peer, 1)).toEqual([0]);
    expect(() => outcome(peer, 2)).toThrow(refusal(name));
  });

  test('ends the action of a scripted cluster', async () => {
    const body = 'if (io.peers.length === 2) setTimeout(() => (Math.leak = 1), 10);';
    const cluster = new Cluster(await hostScript(folder, body), { servers: 2 });
    expect(() => cluster.timeout(1, 'timeout')).toThrow(refusal('Math.leak'));
  });
});

test('a write that changes nothing is durable once the earlier ones are', async () => {
  const body = `(async () => {
    await io.storage.append([]);
    await io.storage.saveState(1, null);
    await io.storage.truncate(1);
    term = 1;
  })();`;
  expect(outcome(await hostScript(folder, body))).toEqual([1]);
});

test('Buffer is there without a package', async () => {
  expect(outcome(await hostScript(folder, "term = Buffer.from('abc').length;"))).toEqual([3]);
});

ciTest('a peer can be created without awaiting', () => {
  expect(hostRaft.sync({ entry: 'test/guests/sync-adapter.ts' }).storage).toBe('log');
});
