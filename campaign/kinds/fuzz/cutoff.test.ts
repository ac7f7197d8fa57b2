import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { backwards } from '../../engine/testing.ts';
import { runFuzz } from './fuzz.ts';
import { fuzzJobs } from './runs.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { subjectNamed } from '../../../project/config/under-test.ts';

/** The first failure of these seeds is inside a later chunk. */
const spec = {
  scenario: 'canary@uniform',
  peersMin: 3,
  peersMax: 3,
  firstSeed: 28n,
  lastSeed: 999n,
};

async function campaign(more = {}) {
  let [started, turn] = [0, Promise.resolve()];
  const states = [];
  let onFailure;
  const announced = new Promise((resolve) => {
    onFailure = resolve;
  });
  const perform = async (job) => {
    const result = await fuzzJobs.run(spec, job);
    if (more.losesJob && result.failures.length > 0) {
      await announced;
      throw new RaftSimError('E_WORKER_LIMIT', {
        source: 'job',
        found: 'an exit',
        expected: 'a result',
      });
    }
    started += result.hashes.length;
    return result;
  };
  const single = { run: (job) => (turn = turn.then(() => perform(job))), destroy() {} };
  const request = {
    spec,
    scenario: subjectNamed(spec.scenario),
    jobs: 1,
    timeMs: null,
    maxFailures: 1,
    failuresDirectory: temporaryFolder(),
    announcesEarly: true,
    journal: { note: (state) => states.push(state) },
    ...more,
  };
  const host = {
    nowMs: () => 0,
    interrupt: new AbortController().signal,
    onProgress() {},
    onFailure,
  };
  const { hash, totals, found } = await runFuzz(
    request,
    host,
    more.jobs ? backwards(perform) : single,
  );
  return { started, states, outcome: { hash, totals, seeds: found.map(({ seed }) => `${seed}`) } };
}

test('no seed starts after the failure, and neither workers nor resuming change the outcome', async () => {
  const { started, states, outcome } = await campaign();
  expect([started, outcome.totals.runs]).toEqual([5, 5]);
  expect(states.map(({ totals, announcedSeed }) => [totals.runs, String(announcedSeed)])).toEqual([
    [4, 'undefined'],
    [4, '32'],
  ]);
  expect((await campaign({ jobs: 3 })).outcome).toEqual(outcome);
  expect((await campaign({ from: states[0] })).outcome).toEqual(outcome);
});

test('a stored result ends with the whole chunk of its failure', async () => {
  const { started, states } = await campaign({ countsWholeChunks: true });
  expect([started, ...states.map(({ totals }) => totals.runs)]).toEqual([8, 4, 4, 8]);
});

test('a resumed campaign reaches the failure that it had announced, although its time is up', async () => {
  const { states, outcome } = await campaign();
  expect((await campaign({ from: states[1], timeMs: 0 })).outcome).toEqual(outcome);
});

test('an announced failure is counted although its job has no result', async () => {
  const { outcome } = await campaign({ losesJob: true });
  expect(outcome).toMatchObject({ totals: { runs: 5, violations: 1 }, seeds: ['32'] });
});
