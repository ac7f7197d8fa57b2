// @isolated: it mocks modules.
/** Threads that are prepared for a round of the watch. Their tasks run in this thread. */
import { expect, jest, test } from '@jest/globals';

const importLibrary = jest.fn();
jest.mock('../../lib/node/library.ts', () => ({
  ...jest.requireActual('../../lib/node/library.ts'),
  importLibrary,
}));

// The watch ignores an error of the warm-up, and would only become slower.
test.each([
  ['runners', 0],
  ['side', 1],
] as const)('the warm-up of the %s runs what they will need', async (role, rechecks) => {
  const { prepareThreads } = await import('./spare-threads.ts');
  const fuzz = jest.spyOn((await import('../kinds/fuzz/runs.ts')).fuzzJobs, 'run');
  const recheck = jest.spyOn((await import('../failures/reruns.ts')).RERUNS, 'retry');
  importLibrary.mockClear();
  await prepareThreads(role, 1);
  expect(await fuzz.mock.results[0]!.value).toMatchObject({ totals: { runs: 4, violations: 0 } });
  expect([importLibrary.mock.calls.length, recheck.mock.calls.length]).toEqual([1, rechecks]);
});
