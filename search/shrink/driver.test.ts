import { expect } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { shrinkWithin } from './driver.ts';

const RUN_MS = 1_000;

/** Shrinks a stored bug on a clock that advances by {@link RUN_MS} with each start of n1. */
function shrinkSlowly(runs: number, timeMs: number | undefined) {
  const source = 'docs/bugs/commit-by-counting.json';
  const { schedule } = readSchedule(source).file;
  const own = scenarioNamed(schedule.scenario)!;
  let nowMs = 0;
  const init: Peer['init'] = (config, durable, ...rest) => {
    if (config.id === 1 && durable.term === 0) nowMs += RUN_MS;
    return own.peer.init(config, durable, ...rest);
  };
  const time = timeMs === undefined ? undefined : { ms: timeMs, nowMs: () => nowMs };
  const peer = withMembers(own.peer, { init });
  return { ...shrinkWithin(peer, schedule, { runs, time, analyses: true })!, elapsedMs: nowMs };
}

ciTest('the time limit covers the analysis of the result, and leaves it a share', () => {
  const { timeIsUp, story, elapsedMs } = shrinkSlowly(10_000, 60 * RUN_MS);
  const unlimited = shrinkSlowly(1, undefined);
  expect(timeIsUp).toBe(true);
  expect(story.necessityRuns).toBeGreaterThan(0);
  expect(story.necessityRuns).toBeLessThan(unlimited.story.necessityRuns);
  // Recording the result takes a few more runs.
  expect(elapsedMs).toBeLessThanOrEqual(66 * RUN_MS);
});
