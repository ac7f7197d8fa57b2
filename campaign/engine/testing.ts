/** Workers for tests of campaigns. */
import { setImmediate as breathe } from 'node:timers/promises';
import type { JobKind } from './kind.ts';
import type { Workers } from './workers.ts';

/** Finishes the newest pending job first. */
export function backwards<J, R>(run: (job: J) => Promise<R> | R): Workers<J, R> {
  const queue: (() => void)[] = [];
  return {
    run: (job) =>
      new Promise<R>((resolve, reject) => {
        queue.push(() => {
          void (async () => run(job))().then(resolve, reject);
        });
        setImmediate(() => queue.pop()?.());
      }),
    destroy: () => Promise.resolve(),
  };
}

/** Runs jobs in the current thread, so that a test starts no threads. */
export function inThisThread<S, J, R extends object>(
  kind: JobKind<S, J, R>,
  spec: S,
): Workers<J, R> {
  const { frozen } = kind;
  return {
    async run(job): Promise<R> {
      // A worker never replies in the same turn of the event loop.
      await breathe();
      const result = await kind.run(spec, job);
      if (frozen?.isDue(spec, job) !== true) return result;
      return frozen.merge(job, result, await frozen.run(spec, job));
    },
    destroy: () => Promise.resolve(),
  };
}
