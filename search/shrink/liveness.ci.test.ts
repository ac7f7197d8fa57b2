/** Shrinks runs that never recover. Left to CI, because each attempt runs to the end. */
import { describe, expect, test } from '@jest/globals';
import { scenarioNamed } from '../../scenarios/index.ts';
import { parseSeed } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import { withRules } from '../../sim/schedule/config.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { shrink } from './shrink.ts';

function drawn(scenario: string, digits: string): Schedule {
  const seed = parseSeed(digits)!;
  const { config, ...rest } = scenarioNamed(scenario)!.draw(seed, 5);
  // This invariant detects some of these bugs long before the cluster is stuck.
  return { scenario, seed, ...rest, config: withRules(config, { without: ['Commit Progress'] }) };
}

describe('shrinking a cluster that never recovers', () => {
  test('keeps the necessary permanent failures and lets the other servers recover', () => {
    const { peer } = scenarioNamed('bug-vector-comparison')!;
    const { best } = shrink(peer, drawn('bug-vector-comparison', '14'), 600)!;
    const { config } = best.schedule;
    expect(best.violation.kind).toBe('liveness');
    expect(config.lostForGood).toHaveLength(1);
    expect(config.peers).toBeLessThan(5);
    expect(runSchedule(peer, best.schedule).violation).toEqual(best.violation);
    const back = { ...best.schedule, config: withLost(config, []) };
    expect(runSchedule(peer, back).violation).toBeNull();
  });

  test('drops permanent failures that the violation does not need', () => {
    const { peer } = scenarioNamed('bug-scan-stops-at-old-entry')!;
    const schedule = drawn('bug-scan-stops-at-old-entry', '3');
    const losing = { ...schedule, config: withLost(schedule.config, [1]) };
    expect(runSchedule(peer, losing).violation?.kind).toBe('liveness');
    const { best } = shrink(peer, losing, 600)!;
    expect(best.schedule.config).not.toHaveProperty('lostForGood');
  });

  test('a leader stuck at an old entry shrinks to the events that created the entry', () => {
    const { peer } = scenarioNamed('bug-scan-stops-at-old-entry')!;
    const { best, eventsGiven } = shrink(peer, drawn('bug-scan-stops-at-old-entry', '3'), 300)!;
    expect(eventsGiven).toBeGreaterThan(5_000);
    expect(best.violation.kind).toBe('liveness');
    expect(best.decisions.length).toBeLessThan(20);
  });

  test('does not shrink to a cluster that fails only because of its size', () => {
    const { peer } = scenarioNamed('bug-scan-stops-at-old-entry')!;
    // Like many implementations, it waits for a second server, so a single server never commits.
    const sociable: typeof peer = {
      ...peer,
      init: (config, durable) => {
        const { state, effects } = peer.init(config, durable);
        return { state, effects: config.peers.length === 1 ? [] : effects };
      },
    };
    const { best } = shrink(sociable, drawn('bug-scan-stops-at-old-entry', '3'), 300)!;
    expect(best.schedule.config.peers).toBeGreaterThan(1);
    expect(best.decisions.length).toBeGreaterThan(0);
  });
});
