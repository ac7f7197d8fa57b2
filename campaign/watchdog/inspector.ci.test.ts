/** @isolated It spies on Node's inspector. */
import { once } from 'node:events';
import { Session } from 'node:inspector';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, jest, test } from '@jest/globals';
import { LOCATION_QUERY, locateWorker } from './inspector.ts';

const workers: Worker[] = [];

afterEach(async () => {
  jest.restoreAllMocks();
  await Promise.all(workers.splice(0).map((worker) => worker.terminate()));
});

/** Starts a worker that counts in an endless loop, and gives `place` as its location. */
async function busyWorker(place: string, loop = 'for (;;) Atomics.add(workerData, 0, 1);') {
  const counter = new Int32Array(new SharedArrayBuffer(4));
  const code = `const { parentPort, workerData } = require('node:worker_threads');
process.on('${LOCATION_QUERY}', (_, answers) => answers.push({ place: '${place}' }));
parentPort.postMessage('busy');
${loop}`;
  const worker = new Worker(code, { eval: true, workerData: counter });
  workers.push(worker);
  await once(worker, 'message');
  return { worker, count: () => Atomics.load(counter, 0) };
}

const sleep = (ms: number) => new Promise((elapsed) => setTimeout(elapsed, ms));

// Node aborts the process if a message reaches a worker while it exits.
test('the inspector sends nothing once a worker is terminated, and resumes the others', async () => {
  const [lost, kept] = [await busyWorker('lost'), await busyWorker('kept')];
  const spies = [
    jest.spyOn(Session.prototype, 'post'),
    jest.spyOn(Session.prototype, 'disconnect'),
  ];
  const calls = () => spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0);
  const places = new Set();
  let callsAtTermination = 0;
  let countAtPause = 0;

  locateWorker(lost.worker.threadId, (location) => {
    places.add(location?.place);
    return () => {
      callsAtTermination = calls();
      void lost.worker.terminate();
    };
  });
  locateWorker(kept.worker.threadId, (location) => {
    places.add(location?.place);
    countAtPause = kept.count();
    return null;
  });
  await once(lost.worker, 'exit');
  while (kept.count() === countAtPause) await sleep(10);

  expect(places).toEqual(new Set(['kept', 'lost']));
  expect(callsAtTermination).toBeGreaterThan(0);
  expect(calls()).toBe(callsAtTermination);
});

test("the query does not use a realm's `process`", async () => {
  const realm =
    "{ workerData, raftSim: {}, process: { emit: (_, __, answers) => answers.push({ place: 'realm' }) } }";
  const loop = `require('node:vm').runInNewContext('for (;;) Atomics.add(workerData, 0, 1);', ${realm});`;
  const { worker, count } = await busyWorker('host', loop);
  while (count() === 0) await sleep(10);
  const location = await new Promise((resolve) =>
    locateWorker(worker.threadId, (found) => () => resolve(found)),
  );
  expect(location).toEqual({ place: 'host' });
});
