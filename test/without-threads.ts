/**
 * Makes campaigns in a test's process run their jobs in this thread, because worker threads cannot
 * load sources that only Jest translates. Jest loads this file before each test file.
 */
import { setImmediate as breathe } from 'node:timers/promises';
import { jest } from '@jest/globals';
import type { Threads } from '../campaign/engine/threads.ts';
import type { Task } from '../campaign/engine/workers.ts';

jest.mock('../campaign/engine/threads.ts', () => ({ createThreads }));

/**
 * Replaces the thread pool: performs each task as a worker does, and clones what would cross to the
 * main thread.
 */
function createThreads(): Threads<Task> {
  return {
    async perform<R>(task: Task): Promise<R> {
      // Yields to others, such as signals.
      await breathe();
      const { deliver, unpack } = await import('../campaign/engine/errors.ts');
      const { perform } = await import('../campaign/kinds/index.ts');
      return unpack(structuredClone(await deliver(() => perform(task)))) as R;
    },
    destroy: () => Promise.resolve(),
  };
}
