import { expect, test } from '@jest/globals';
import { RaftSimError } from '../../lib/errors.ts';
import { Abandoned, WorkerLost } from '../watchdog/watchdog.ts';
import { catchUserError } from './errors.ts';
import type { JobKind } from './kind.ts';
import { startThreads, type Task } from './workers.ts';

interface Result {
  readonly done: readonly number[];
  readonly lost?: readonly bigint[];
}

/** A job is a list of seeds. */
const kind: JobKind<null, number[], Result> = {
  name: 'test',
  sourceOf: String,
  run: (_, done) => Promise.resolve({ done }),
  batches: { runsPerJob: 2, run: (_, jobs) => Promise.resolve([{ done: jobs.flat() }]) },
  recovery: {
    idAt: (job, place) => ({ seed: BigInt(job[place]!) }),
    omit: (job, place, isRepeat) => (isRepeat ? job : job.slice(0, place)),
    merge: (_, result, lost) => ({ ...result, lost: lost.map(({ seed }) => seed) }),
  },
};

const ERROR = new RaftSimError('E_PEER_CONTRACT', { source: 'x', found: 'y', expected: 'z' });

/** Runs seeds 1 to 6 as one batch. `before` sees the seeds of each task, and may throw. */
function runBatch(before: (seeds: number[]) => void) {
  const threads = {
    async perform<R>({ form, job }: Task) {
      before((job as number[]).flat());
      return (await (form === 'job' ? kind : kind.batches!).run(null, job as never)) as R;
    },
    destroy: () => Promise.resolve(),
  };
  return startThreads(kind, null, 1, () => threads).runBatch!(
    [1, 3, 5].map((seed) => [seed, seed + 1]),
  );
}

test('a batch gives one result', async () => {
  expect(await runBatch(() => undefined)).toEqual([{ done: [1, 2, 3, 4, 5, 6] }]);
});

test('a run that hangs in a batch is not waited for twice, and ends the batch', async () => {
  let hangs = 0;
  const results = await runBatch((seeds) => {
    if (!seeds.includes(4)) return;
    hangs++;
    throw new WorkerLost('x', seeds.indexOf(4), { stuckMs: 1, location: null });
  });
  expect(results).toEqual([{ done: [1, 2] }, { done: [3], lost: [4n] }, expect.any(Abandoned)]);
  expect(hangs).toBe(1);
});

test('a run that hangs stops the later jobs, which could hang too, but no earlier one', async () => {
  const tasks: number[][] = [];
  const threads = {
    perform: ({ job }: Task, source: string, _: unknown, unwanted: AbortSignal) =>
      new Promise((resolve, reject) => {
        const seeds = job as number[];
        tasks.push(seeds);
        unwanted.addEventListener('abort', () => reject(new Abandoned(source)));
        if (seeds.includes(4)) reject(new WorkerLost('x', 1, { stuckMs: 1, location: null }));
        else if (!seeds.includes(5)) setImmediate(() => resolve({ done: seeds }));
      }),
    destroy: () => Promise.resolve(),
  };
  const workers = startThreads(kind, null, 1, () => threads as never);
  const run = (index: number) => catchUserError(workers.run([2 * index + 1, 2 * index + 2], index));
  expect([...(await Promise.all([0, 1, 2].map(run))), await run(3)]).toEqual([
    { done: [1, 2] },
    { done: [3], lost: [4n] },
    expect.any(Abandoned),
    expect.any(Abandoned),
  ]);
  expect(tasks).toEqual([[1, 2], [3, 4], [5, 6], [3]]);
});

test('a run is kept if only its repeat hangs', async () => {
  const results = await runBatch((seeds) => {
    if (seeds.length > 2)
      throw new WorkerLost('x', 3, { stuckMs: 1, location: null, isRepeat: true });
  });
  expect(results).toEqual([{ done: [1, 2] }, { done: [3, 4], lost: [4n] }, { done: [5, 6] }]);
});

test('an error in a batch belongs to the job that causes it', async () => {
  const results = await runBatch((seeds) => {
    if (seeds.includes(3)) throw ERROR;
  });
  expect(results).toEqual([{ done: [1, 2] }, ERROR, { done: [5, 6] }]);
});

test('an error that occurs only in the batch is still reported', async () => {
  const results = await runBatch((seeds) => {
    if (seeds.length > 2) throw ERROR;
  });
  expect(results).toEqual([{ done: [1, 2] }, { done: [3, 4] }, { done: [5, 6] }, ERROR]);
});
