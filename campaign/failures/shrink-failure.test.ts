import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { shrinkFailure } from './shrink-failure.ts';

const RUN_MS = 1_000;

/** Shrinks a stored bug on a clock that advances by {@link RUN_MS} with each start of n1. */
async function shrinkSlowly(maxRuns: number, timeMs: number | undefined) {
  const source = 'docs/bugs/commit-by-counting.json';
  const { schedule } = readSchedule(source).file;
  const own = scenarioNamed(schedule.scenario)!;
  let nowMs = 0;
  const init: Peer['init'] = (config, durable, ...rest) => {
    if (config.id === 1 && durable.term === 0) nowMs += RUN_MS;
    return own.peer.init(config, durable, ...rest);
  };
  const scenario = { ...own, peer: withMembers(own.peer, { init }) };
  const output = join(temporaryFolder(), 'small.json');
  const report = await shrinkFailure(
    { scenario, schedule, source, output, maxRuns, timeMs, resume: false },
    { nowMs: () => nowMs, interrupt: new AbortController().signal, onProgress() {} },
  );
  return { ...report, elapsedMs: nowMs };
}

ciTest('the time limit covers the analysis of the result, and leaves it a share', async () => {
  const { timeIsUp, story, elapsedMs } = await shrinkSlowly(10_000, 60 * RUN_MS);
  const unlimited = await shrinkSlowly(1, undefined);
  expect(timeIsUp).toBe(true);
  expect(story.necessityRuns).toBeGreaterThan(0);
  expect(story.necessityRuns).toBeLessThan(unlimited.story.necessityRuns);
  // Recording the result takes a few more runs.
  expect(elapsedMs).toBeLessThanOrEqual(66 * RUN_MS);
});
