// @isolated: it needs real threads.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const { createThreads } = jest.requireActual('./threads.ts');

/** Waits until `start` is set, and then sets `finished`. */
const WORKER = `module.exports = ({ task: { start, finished } }) => {
  if (start) Atomics.wait(start, 0, 0);
  Atomics.store(finished, 0, 1);
  Atomics.notify(finished, 0);
  return { result: 'done' };
};`;

const flag = () => new Int32Array(new SharedArrayBuffer(4));

test('a result that is in flight when the threads are destroyed is no error', async () => {
  const file = join(temporaryFolder(), 'worker.cjs');
  writeFileSync(file, WORKER);
  const threads = createThreads(1, file);
  const [start, finished] = [flag(), flag()];
  const first = threads.perform({ finished: flag() }, 'first');
  const second = threads.perform({ start, finished }, 'second').catch(() => 'rejected');
  expect(await first).toBe('done');
  Atomics.store(start, 0, 1);
  Atomics.notify(start, 0);
  // This thread blocks until the second result has been sent, so that it is not yet delivered.
  Atomics.wait(finished, 0, 0, 10_000);
  Atomics.wait(finished, 0, 1, 200);
  await threads.destroy();
  expect([finished[0], await second]).toEqual([1, 'rejected']);
});
