import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { raft } from '../../raft/index.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { shrinkWithin, type ShrinkOptions } from './driver.ts';
import type { Failing } from './trial.ts';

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

function drawn(name: string, number: number, servers = 5): Schedule {
  const seed = seedOf(number);
  return { scenario: name, seed, ...scenarioNamed(name)!.draw(seed, servers) };
}

/** Shrinks, and checks that the result replays as the same failure. */
function shrinkChecked(peer: Peer, schedule: Schedule, options: ShrinkOptions = {}): Failing {
  const { first, best } = shrinkWithin(peer, schedule, options)!.result;
  expect(runSchedule(peer, best.schedule).violation).toEqual(best.violation);
  expect(identityOf(peer, best.schedule, best)).toBe(identityOf(peer, first.schedule, first));
  return best;
}

test('a cluster shrinks only to the sizes that the peer allows', () => {
  const { peer } = scenarioNamed('canary@macros')!;
  const sizeFor = (clusterSizes?: readonly number[]): number =>
    shrinkChecked(withMembers(peer, { clusterSizes }), drawn('canary@macros', 3), { runs: 100 })
      .schedule.config.peers;
  expect([sizeFor(), sizeFor([3, 5]), sizeFor([])]).toEqual([2, 3, 5]);
});

test('a budget of events ends the search, always at the same result', () => {
  const { peer } = scenarioNamed('canary@macros')!;
  const [once, again] = [1, 2].map(
    () => shrinkWithin(peer, drawn('canary@macros', 3), { runs: 10_000, events: 1_000 })!.result,
  );
  expect(once!.runs).toBeLessThan(400);
  expect(once!.best.decisions.length).toBeLessThan(once!.first.decisions.length);
  expect(again!.best.schedule).toEqual(once!.best.schedule);
});

test('the search for a report stops when its gains do, and one with a budget continues', () => {
  const { schedule } = readSchedule('docs/bugs/commit-to-end-of-log.json').file;
  const { peer } = scenarioNamed(schedule.scenario)!;
  const [report, whole] = [{}, { runs: 10_000 }].map(
    (budget) => shrinkWithin(peer, schedule, budget)!.result,
  );
  expect(report!.isMinimal).toBe(true);
  expect(report!.runs).toBeLessThan(whole!.runs / 2);
});

test('a run that is already converted is converted again only if those decisions pass', () => {
  const own = scenarioNamed('canary@macros')!.peer;
  const walk = drawn('canary@macros', 3);
  const known = toDecisions(own, walk);
  const wrong = { ...known, schedule: { ...known.schedule, decisions: [] } };
  const [plain, reused, repaired] = [undefined, known, wrong].map((converted) => {
    let steps = 0;
    const peer = withMembers(own, { step: (...args) => (steps++, own.step(...args)) });
    const { first, eventsGiven } = shrinkWithin(peer, walk, { runs: 1, converted })!.result;
    expect([first.decisions, eventsGiven]).toEqual([known.schedule.decisions, known.events]);
    return steps;
  });
  expect(reused).toBeLessThan(plain!);
  expect(repaired).toBe(plain);
});

ciTest('a liveness failure does not turn into a simpler one', () => {
  // Long logs take no proposals, and a first election is never repeated.
  const peer = withMembers(raft, {
    step(config, state, input) {
      const { role, log, leader } = state;
      if (input.type === 'propose' && log.lastIndex > 5) {
        return { state, effects: [{ type: 'requestDropped', id: input.id, leader }] };
      }
      const givesUp = input.type === 'timer' && role === 'candidate' && log.lastIndex === 0;
      return givesUp ? { state, effects: [] } : raft.step(config, state, input);
    },
  }) as Peer;
  const best = shrinkChecked(peer, drawn('calm', 1, 3), { runs: 300 });
  expect(best.violation).toMatchObject({ kind: 'liveness', code: 'not-committed' });
  expect(best.decisions.length).toBeLessThan(20);
});
