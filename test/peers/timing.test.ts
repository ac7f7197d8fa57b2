/**
 * A peer with a clock receives an interval that contains the true time, and its runs are
 * deterministic. Untimed schedulers reject it.
 */
import { expect, test } from '@jest/globals';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { ownState } from '../../sim/peer/mutable/replaying-peer.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Observer } from '../../sim/world/observer.ts';
import { errorOf } from '../error-of.ts';
import { sized } from '../tier.ts';
import { inPlace } from './in-place.ts';
import { timing, type TimingState } from './timing.ts';
import { ciTest } from '../tiered-test.ts';

function drawn(low: number, uncertaintyUs: number | undefined): Schedule {
  const seed = { high: 0, low };
  const { config, ...rest } = strategyNamed('timed')!.draw(seed, 3);
  const clocks = { ...config.clocks, uncertaintyUs };
  return { scenario: 'timing', seed, ...rest, config: { ...config, clocks } };
}

/**
 * For each event with a step, the position of the true time in its interval, as a fraction of the
 * width.
 */
function placesOf(schedule: Schedule, widthUs: number): number[] {
  const places: number[] = [];
  let states: TimingState[] = [];
  const observer: Observer = {
    onStep({ node, input }) {
      // Servers start before the first event.
      if (input === null) return;
      states.push((node as unknown as { readonly state: TimingState }).state);
    },
    onEvent({ event }) {
      for (const { time } of states) {
        expect(time.latestUs - time.earliestUs).toBe(widthUs);
        places.push((event.timeUs - time.earliestUs) / widthUs);
      }
      states = [];
    },
  };
  expect(runSchedule(timing, schedule, { observer, strict: true }).violation).toBeNull();
  return places;
}

ciTest.each([undefined, 200, 2_000_000])('an uncertainty of %p', (uncertaintyUs) => {
  const widthUs = uncertaintyUs ?? 10_000;
  const places = placesOf(drawn(3, uncertaintyUs), widthUs);
  expect(places.length).toBeGreaterThan(500);
  // Covers the whole interval, and never falls outside it.
  expect(Math.min(...places)).toBeGreaterThanOrEqual(0);
  expect(Math.min(...places)).toBeLessThan(0.05);
  expect(Math.max(...places)).toBeGreaterThan(0.95);
  expect(Math.max(...places)).toBeLessThanOrEqual(1);
});

ciTest('runs are deterministic', () => {
  for (let low = 1; low <= sized(3); low++) {
    const { hash, violation } = runSchedule(timing, drawn(low, undefined));
    expect([low, violation]).toEqual([low, null]);
    expect(runSchedule(timing, drawn(low, undefined)).hash).toBe(hash);
  }
});

test('steps that are replayed to restore a state receive the same interval', () => {
  const schedule = drawn(2, undefined);
  const values = simulate({ peer: timing, ...schedule });
  values.runTo(600);
  const changing = simulate({ peer: inPlace(timing, { saves: false }), ...schedule });
  changing.runTo(600);
  const saved = changing.save();
  changing.runTo(900);
  changing.restore(saved);
  for (const id of [1, 2, 3]) {
    expect(ownState(changing.nodes[id]!.state).state).toEqual(values.nodes[id]!.state);
  }
});

test('untimed schedulers reject the peer, and say what to do', () => {
  const seed = { high: 0, low: 1 };
  const walk = { scenario: 'timing', seed, ...strategyNamed('uniform')!.draw(seed, 3) };
  const bounds = { depth: 3, maxStates: 100, crashes: 0, proposals: 0, timeouts: 1 };
  const untimed = { do: 'timeout', node: 1, timer: 'election' } as const;
  const attempts = [
    () => runSchedule(timing, walk),
    () => runSchedule(timing, { ...drawn(1, undefined), faults: [], decisions: [untimed] }),
    () => searchExhaustively(timing, plainConfig(3), bounds),
  ];
  for (const attempt of attempts) {
    const error = errorOf(attempt);
    expect(error).toMatchObject({ code: 'E_USAGE', source: 'the peer timing', path: 'needs' });
    expect(error.hint).toContain('`--strategy timed`');
  }
});
