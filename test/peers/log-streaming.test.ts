/** A peer that relies on connections needs both their ordering and their failure reports. */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { onConnections } from '../../scenarios/recipes/connections.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { sized } from '../tier.ts';
import { logStreaming } from './log-streaming.ts';
import { ciTest } from '../tiered-test.ts';

const SEEDS = sized(12);

const STRATEGIES = ['timed', 'uniform', 'links', 'macros'] as const;

/** A run on datagrams. The primary is fixed, so it must not fail permanently. */
function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  const { config, ...rest } = strategyNamed(strategy)!.draw(seed, 3 + (low % 3));
  const lost = (config.lostForGood ?? []).filter((id) => id !== 1);
  return { scenario: strategy, seed, ...rest, config: withLost(config, lost) };
}

function connected(schedule: Schedule): Schedule {
  return { ...schedule, ...onConnections(schedule) };
}

/** The distinct invariants that are violated, and the number of runs that do not recover. */
function broken(peer: Peer, of: (schedule: Schedule) => Schedule): readonly [string[], number] {
  const runs = STRATEGIES.flatMap((strategy) =>
    Array.from({ length: 20 }, (_, i) => runSchedule(peer, of(drawn(strategy, i + 1)))),
  );
  const found = runs.flatMap(({ violation }) => violation?.property ?? []);
  return [[...new Set(found)], found.length];
}

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- undeclared inputs never arrive
const deaf = { ...logStreaming, name: 'deaf', inputs: [] } as unknown as Peer;

ciTest.each(STRATEGIES)('on connections it is safe and recovers: %s', (strategy) => {
  let told = 0;
  for (let low = 1; low <= SEEDS; low++) {
    const run: RunResult = runSchedule(logStreaming, connected(drawn(strategy, low)));
    expect([low, run.violation, run.limit]).toEqual([low, null, null]);
    const { cells } = run.tally;
    told += (cells['leader sendFailed'] ?? 0) + (cells['follower sendFailed'] ?? 0);
  }
  expect(told).toBeGreaterThan(5 * SEEDS);
});

describe('it gets stuck', () => {
  ciTest('if failed sends are not reported', () => {
    const [properties, count] = broken(deaf, connected);
    expect(properties).toEqual(['Liveness After Heal']);
    expect(count).toBeGreaterThan(20);
  });

  ciTest('on a network of datagrams', () => {
    const [properties, count] = broken(logStreaming, (schedule) => schedule);
    expect(properties).toEqual(['Liveness After Heal']);
    expect(count).toBeGreaterThan(20);
  });

  test('and a few decisions show why', () => {
    const low = 8;
    const { best } = shrink(deaf, connected(drawn('macros', low)), 500)!;
    expect(best.schedule.config.network.transport).toBe('connections');
    expect(best.decisions.length).toBeLessThan(5);
  });
});

ciTest('every order of decisions up to a depth is safe', () => {
  const config = plainConfig(2, { connected: true });
  const bounds = { depth: 10, maxStates: 10_000, crashes: 1, proposals: 1, timeouts: 1 };
  const { verdict, states } = searchExhaustively(logStreaming, config, bounds);
  expect(verdict).toBe('exhausted');
  expect(states).toBeGreaterThan(100);
});
