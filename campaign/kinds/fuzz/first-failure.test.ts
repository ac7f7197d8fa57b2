import { existsSync } from 'node:fs';
import { BroadcastChannel } from 'node:worker_threads';
import { expect, test } from '@jest/globals';
import { RaftSimError } from '../../../lib/errors.ts';
import { subjectNamed } from '../../../project/config/under-test.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { backwards } from '../../engine/testing.ts';
import type { FailureReport } from '../../failures/failure.ts';
import { FirstFailure } from './first-failure.ts';
import { runFuzz, type FuzzResult } from './fuzz.ts';
import { fuzzJobs, type FuzzJob } from './runs.ts';

const spec = { scenario: 'canary@uniform', peersMin: 3, peersMax: 3, firstSeed: 1n, lastSeed: 24n };

/** Jobs end in reverse order. With `afterwards`, one that has a failure ends only after an announcement. */
async function campaign(afterwards?: () => void) {
  const reports: FailureReport[] = [];
  let release: () => void;
  const announced = new Promise<void>((resolve) => (release = resolve));
  const workers = backwards(async (job: FuzzJob): Promise<FuzzResult> => {
    const result = await fuzzJobs.run(spec, job);
    if (afterwards !== undefined && result.failures.length > 0) await announced.then(afterwards);
    return result;
  });
  const request = {
    spec,
    scenario: subjectNamed(spec.scenario),
    jobs: 3,
    timeMs: null,
    maxFailures: 1,
    failuresDirectory: temporaryFolder(),
    announcesEarly: afterwards !== undefined,
    countsWholeChunks: true,
  };
  const onFailure = (report: FailureReport): void => {
    reports.push(report);
    release();
  };
  const host = {
    nowMs: () => 0,
    interrupt: new AbortController().signal,
    onProgress() {},
    onFailure,
  };
  const { hash, found } = await runFuzz(request, host, workers);
  return { hash, found, reports };
}

test('the lowest failing seed is announced once, before its job ends, and the outcome is the same', async () => {
  const { hash, reports } = await campaign();
  expect(await campaign(() => {})).toMatchObject({
    hash,
    reports: [{ seed: reports[0]!.seed, unconfirmed: null }],
  });
});

test('an announced failure is saved and listed although its job ends in an error', async () => {
  const { found, reports } = await campaign(() => {
    throw new RaftSimError('E_USAGE', { source: 'test', found: 'an error', expected: 'none' });
  });
  expect(reports.map(({ artefact }) => existsSync(artefact!))).toEqual([true]);
  expect(found.map(({ artefact }) => artefact)).toEqual([reports[0]!.artefact]);
});

test.each([
  [4n, []],
  [5n, [7n]],
  [7n, [7n]],
  [8n, []],
  [null, []],
])(
  'if the next seed is %p, a queued notice that 5 and 6 have passed and 7 has failed announces %p',
  (next, expected) => {
    const announced: bigint[] = [];
    const first = new FirstFailure(
      () => next,
      ({ seed }) => announced.push(seed),
    );
    const worker = new BroadcastChannel(first.channel.name);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    worker.postMessage({ from: 5n, run: { seed: 7n } });
    worker.close();
    first.close();
    expect(announced.map(String)).toEqual(expected.map(String));
  },
);
