/** What the simulated network and crashes do to a program, and what the checks then find. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { runInNewContext } from 'node:vm';
import { expect, jest, test } from '@jest/globals';
import { ownStore } from '../../host/index.ts';
import { Cluster } from '../../api/cluster/cluster.ts';
import { run } from '../../api/run.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { runSchedule } from '../../sim/run.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';
import { adding, hostVariant, STORING, SYNCING } from './programs.ts';

/** The first violation in the first `seeds` seeds, or null. */
function search(peer, seeds) {
  for (let seed = 1; seed <= seeds; seed++) {
    const { violation } = run(peer, { seed, servers: 3 });
    if (violation !== null) return violation;
  }
  return null;
}

function runTimed(peer, config, faults = []) {
  const times = { peers: 3, healAtUs: 1_000_000, durationUs: 6_000_000 };
  return runSchedule(peer, {
    scenario: 'test',
    seed: { high: 0, low: 1 },
    config: { ...CALM_CONFIG, ...times, ...config },
    faults,
  });
}

const CRASH = { kind: 'crash', node: 1, atUs: 800_000, forUs: 100_000 };

function watchWarnings() {
  const spy = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  return () => spy.mock.calls.map(([, { code }]) => code);
}

test('no request arrives twice, in a walk or on a timed network', async () => {
  const peer = await hostVariant({
    server: [
      adding('let sent = 0; const seen = new Set();'),
      ['stringify(request)', 'stringify({ ...request, id: `${self} ${sent++}` })'],
      [/adoptTerm\(body\.term\);/g, 'console.assert(!seen.has(body.id)); seen.add(body.id); $&'],
    ],
  });
  expect(search(peer, 4)).toBeNull();
  expect(
    runTimed(peer, { network: { ...CALM_CONFIG.network, duplicatePpm: 500_000 } }).violation,
  ).toBeNull();
});

test('a server that is down refuses connections', async () => {
  const peer = await hostVariant({
    server: [['}).catch(() => null)', '}).catch((error) => { throw error.cause ?? error; })']],
  });
  expect(runTimed(peer, {}).violation).toBeNull();
  expect(runTimed(peer, { lostForGood: [3], healAtUs: 1_000 }).violation.message).toContain(
    'connect ECONNREFUSED localhost:3003',
  );
});

test('a listener on loopback gets no connection', async () => {
  const clients = [];
  const listener = createServer((socket) => {
    clients.push(socket.remotePort);
    socket.end();
  }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  try {
    const { port } = listener.address();
    const attempts = `import axios from 'axios'; import https from 'node:https';
      const url = '://127.0.0.1:${port}/';
      const get = (client, scheme) => new Promise((done, fail) => client.get(scheme + url, done).on('error', fail));
      setTimeout(async () => {
        const all = await Promise.allSettled([fetch('http' + url), axios('http' + url), get(http, 'http'), get(https, 'https')]);
        throw new Error(all.map(({ reason }) => reason.code ?? reason.cause.code).join());
      }, 10);`;
    const { violation } = runTimed(await hostVariant({ server: [adding(attempts)] }), {});
    expect(violation.message).toContain('ECONNREFUSED,ECONNREFUSED,ECONNREFUSED,ECONNREFUSED');
    // Connections are accepted in order, so any from the program would come before this one.
    const own = connect(port, '127.0.0.1').resume();
    await once(own, 'connect');
    const { localPort } = own;
    await once(own, 'close');
    expect(clients).toEqual([localPort]);
  } finally {
    listener.close();
  }
});

const README = 'examples/express/README.md';

test("the manual's `execute` passes, and finds a read that bypasses the log", async () => {
  const [execute] = /^async execute[^]*?^\},/m.exec(readFileSync(README, 'utf8'));
  const adapter = [
    [/propose: .*/, execute],
    ['launch })', 'launch, refused })'],
  ];
  const stale = [
    /function onClient.*/,
    '$& if (!body.value) return response.json({ value: store.get(params.key) });',
  ];
  expect(search(await hostVariant({ adapter }), 2)).toBeNull();
  expect(search(await hostVariant({ adapter, server: [stale] }), 20)).toMatchObject({
    property: 'Read Quorum',
  });
});

test("the manual's service has writes that exceed a limit on size together", () => {
  const [code] = /^const store = ownStore[^]*?^\};/m.exec(readFileSync(README, 'utf8'));
  const service = runInNewContext(`${code} service`, { ownStore });
  const sizeOf = (reads) =>
    JSON.stringify(service.request({ client: 1, sequence: 1, word: 0, reads })).length;
  expect([sizeOf(false) > 20_000, sizeOf(true) < 100]).toEqual([true, true]);
});

test('a program recovers from its files, and fails without them', async () => {
  const warnings = watchWarnings();
  const server = [...STORING, SYNCING];
  const options = { restarts: true };
  const { violation, tally } = runTimed(await hostVariant({ server, options }), {}, [CRASH]);
  expect([violation, tally.faults.crash.applied, warnings()]).toEqual([null, 1, []]);
  expect(runTimed(await hostVariant({ options }), {}, [CRASH]).violation.property).toBe(
    'Recovery Truth',
  );
  expect(warnings()).toEqual(['RAFT_SIM_STORES_NOTHING']);
});

test('a class that stores nothing is read from `show`, and never restarts', async () => {
  const source = readFileSync('examples/express/server.js', 'utf8').replace(
    /^import .*|^const app[^]*/gm,
    '',
  );
  const hostClass = (code, options) => {
    const adapter = `export default ({ id, others, call: send, apply }) => {
      const process = { env: { PORT: id, PEERS: others.join() } };
      const fetch = (url, { body }) => send(url[0], JSON.parse(body)).then((reply) => ({ ok: true, json: async () => reply }));
      ${code.replace('store.set(key, value)', 'apply(commitIndex, value)')}
      restartElectionTimer();
      const ignored = { status: () => ignored, json() {} };
      return {
        answer: (_, body) => new Promise((json) => (body.entries ? onAppend : onVote)({ body }, { json })),
        propose: (value) => role === 'leader' && onClient({ params: {}, body: { value } }, ignored),
        show: () => ({ role, term, votedFor, log, commitIndex, leader: null }),
      };
    };`;
    return hostRaft({
      entry: `${writeFiles(temporaryFolder(), { 'memory.js': adapter })}/memory.js`,
      ...options,
    });
  };
  const warnings = watchWarnings();
  const peer = await hostClass(source, { restarts: false });
  expect([search(peer, 4), runTimed(peer, {}, [CRASH]).violation, warnings()]).toEqual([
    null,
    null,
    [],
  ]);
  expect(peer.adapterTraits.caveats[0].names).toEqual(['restarts', 'durability']);
  expect(() => new Cluster(peer).crash(1)).toThrow(/stores nothing is never crashed/);
  const faulty = await hostClass(source.replace('continue;', ';'), { restarts: false });
  expect(search(faulty, 10).property).toBe('Acknowledged Kept');
  expect((await hostClass(source, {})).storage).toBe('hidden');
  expect(warnings()).toEqual(['RAFT_SIM_STORES_NOTHING']);
});

test('a class with storage keeps it without restarts', async () => {
  const peer = await hostRaft({ entry: 'examples/class/adapter.ts', restarts: false });
  const { violation, tally } = runTimed(peer, {}, [CRASH]);
  expect([violation, tally.faults.crash.applied, peer.adapterTraits.files]).toEqual([
    null,
    0,
    undefined,
  ]);
});
