/** Replaces campaign/engine/threads.ts, because a thread takes seconds to load the sources. */
import { setImmediate as breathe } from 'node:timers/promises';
import type { Threads } from '../../../campaign/engine/threads.ts';
import type { Task } from '../../../campaign/engine/workers.ts';

/** The tasks take turns, because each installs its own setup. */
let previous: Promise<unknown> = Promise.resolve();

/** Performs each task in this thread as a worker does, and clones what would cross to the main thread. */
export function createThreads(): Threads<Task> {
  return {
    async perform<R>(task: Task): Promise<R> {
      // This yields to others, such as signals.
      await breathe();
      const { deliver, unpack } = await import('../../../campaign/engine/errors.ts');
      const { perform } = await import('../../../campaign/kinds/index.ts');
      const { currentSetup, useSetup } = await import('../../../project/config/under-test.ts');
      const turn = previous.then(async () => {
        const setup = currentSetup();
        const delivery = await deliver(() => perform(task));
        await useSetup(setup);
        return delivery;
      });
      previous = turn.catch(() => {});
      return unpack(structuredClone(await turn)) as R;
    },
    destroy: () => Promise.resolve(),
  };
}
