import { expect, test } from '@jest/globals';
import { workInOrder } from './dispatcher.ts';

/** Runs `count` tasks of `taskMs` each on a virtual clock, and stops after task `last`. */
async function dispatch(count: number, taskMs: number, isBatched: boolean, last = Infinity) {
  let nowMs = 0;
  const sizes: number[] = [];
  const processed: number[] = [];
  await workInOrder<number, { task: number }>({
    jobs: 1,
    isBatched,
    taskAt: (index) => (index < count ? index : undefined),
    async run(tasks) {
      sizes.push(tasks.length);
      // Every other batch overtakes the one before it.
      if (sizes.length % 2 === 1) await new Promise(setImmediate);
      nowMs += tasks.length * taskMs;
      return tasks.map((task) => ({ task }));
    },
    elapsedMs: () => nowMs,
    isOver: () => processed.includes(last),
    onArrival: () => undefined,
    process(result) {
      if ('task' in result) processed.push(result.task);
      return !processed.includes(last);
    },
  });
  return { largest: Math.max(...sizes), processed };
}

const upTo = (count: number) => Array.from({ length: count }, (_, i) => i);

test('short tasks are batched, and processed in order', async () => {
  expect(await dispatch(2_000, 1, true)).toEqual({ largest: 128, processed: upTo(2_000) });
});

test('long tasks, and tasks that cannot be batched, are sent one by one', async () => {
  expect(await dispatch(20, 500, true)).toEqual({ largest: 1, processed: upTo(20) });
  expect(await dispatch(20, 1, false)).toEqual({ largest: 1, processed: upTo(20) });
});

test('results after a stop are discarded, also within a batch', async () => {
  expect((await dispatch(2_000, 1, true, 700)).processed).toEqual(upTo(701));
});
