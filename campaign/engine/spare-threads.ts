/** Threads that are started before they have work, such as for the next round of `fuzz --watch`. */
import { inheritance } from '../../lib/node/inheritance.ts';
import { currentSetup } from '../../project/config/under-test.ts';
import { createThreads, type Threads } from './threads.ts';

/** Whether threads run the seeds of a campaign, or are the side thread. */
export type ThreadRole = 'runners' | 'side';

const spares = new Map<ThreadRole, Threads<object>>();

/** Starts the first of `count` threads, and has it load and run the simulator. */
export async function prepareThreads(role: ThreadRole, count: number): Promise<void> {
  const threads = createThreads<object>(count);
  const task = { kind: 'warm-up', setup: currentSetup(), form: 'job', spec: role, job: null };
  await threads.perform(task, 'the warm-up');
  spares.set(role, threads);
}

/** Starts the first of `count` threads, unless it is prepared. It loads even while this thread is blocked. */
export function startSpare(role: ThreadRole, count: number): void {
  if (!spares.has(role)) spares.set(role, createThreads(count));
}

/** Returns the prepared threads, once, and otherwise up to `count` new ones. */
export function takeThreads<T extends object>(role: ThreadRole, count: number): Threads<T> {
  const spare = spares.get(role);
  if (spare === undefined) return createThreads(count);
  spares.delete(role);
  // The first task goes to the one thread that is running. Later threads inherit as they start.
  let tasks = 0;
  return {
    perform: (task, ...rest) =>
      spare.perform(tasks++ === 0 ? { ...task, inherited: inheritance() } : task, ...rest),
    destroy: () => spare.destroy(),
  };
}
