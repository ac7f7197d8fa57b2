/** A peer that draws random numbers is deterministic, and each event's draws are independent. */
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import type { Observer } from '../../sim/world/observer.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { sized } from '../tier.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { dicing, type DicingState } from './dicing.ts';
import { ciTest, nightlyTest } from '../tiered-test.ts';

function drawnFrom(low: number, strategy: string): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'dicing', seed, ...strategyNamed(strategy)!.draw(seed, 3) };
}

/** The draws of each step that handled a message, by message name and receiver's incarnation. */
function draws(schedule: Schedule): ReadonlyMap<string, readonly number[]> {
  const found = new Map<string, readonly number[]>();
  const observer: Observer = {
    onEvent: () => undefined,
    onStep({ node, envelope }) {
      if (envelope === null) return;
      const { from, to, kind, nth } = envelope;
      const { incarnation, state } = node as unknown as { incarnation: number; state: DicingState };
      found.set(`${from} ${to}.${incarnation} ${kind} ${nth}`, state.drawn);
    },
  };
  runSchedule(dicing, schedule, { observer, strict: true });
  return found;
}

nightlyTest('runs are deterministic', () => {
  for (let low = 1; low <= sized({ check: 10, nightly: 2_000 }); low++) {
    const schedule = drawnFrom(low, low % 2 === 0 ? 'timed' : 'portfolio');
    const { hash, violation } = runSchedule(dicing, schedule);
    expect(violation).toBeNull();
    expect(runSchedule(dicing, schedule).hash).toBe(hash);
  }
});

ciTest('removing an event does not change the draws of another', () => {
  const whole = toDecisions(dicing, drawnFrom(3, 'portfolio')).schedule;
  const decisions = whole.decisions!.slice(0, 150);
  const all = draws({ ...whole, decisions });
  expect(new Set([...all.values()].map(([word]) => word)).size).toBe(all.size);
  fc.assert(
    fc.property(fc.nat({ max: decisions.length - 1 }), (left) => {
      const others = draws({ ...whole, decisions: decisions.filter((_, i) => i !== left) });
      const shared = [...others].filter(([name]) => all.has(name));
      expect(shared.length).toBeGreaterThan(0);
      for (const [name, words] of shared)
        expect([name, ...words]).toEqual([name, ...all.get(name)!]);
    }),
    { numRuns: sized({ check: 30, nightly: 1_000 }) },
  );
});

test('a retried request gets the same draws, as they depend on its id', () => {
  const cluster = new Cluster(dicing);
  const drawnFor = (command: string): readonly number[] => {
    cluster.propose(1, command);
    return cluster.state(1).drawn;
  };
  const [first, other, retried] = ['a', 'b', 'a'].map(drawnFor);
  expect(retried).toEqual(first);
  expect(other).not.toEqual(first);
});
