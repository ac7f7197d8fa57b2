/** A peer that draws random numbers is deterministic, and each event's draws are independent. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Observer } from '../../sim/world/observer.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions, withDecisions } from '../../sim/to-decisions.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { sized } from '../tier.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { dicing, type DicingState } from './dicing.ts';
import { ciTest } from '../tiered-test.ts';

function drawnFrom(low: number, strategy: string): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'dicing', seed, ...strategyNamed(strategy)!.draw(seed, 3) };
}

/** The draws of each step that first handled a message, by message name and receiver's incarnation. */
function draws(schedule: Schedule): ReadonlyMap<string, readonly number[]> {
  const found = new Map<string, readonly number[]>();
  const observer: Observer = {
    onEvent: () => undefined,
    onStep({ node, envelope }) {
      if (envelope === null) return;
      const { from, to, kind, nth } = envelope;
      const { incarnation, state } = node as unknown as { incarnation: number; state: DicingState };
      const name = `${from} ${to}.${incarnation} ${kind} ${nth}`;
      if (!found.has(name)) found.set(name, state.drawn);
    },
  };
  runSchedule(dicing, schedule, { observer, strict: true });
  return found;
}

ciTest('runs are deterministic', () => {
  for (let low = 1; low <= sized(10); low++) {
    const schedule = drawnFrom(low, low % 2 === 0 ? 'timed' : 'portfolio');
    const { hash, violation } = runSchedule(dicing, schedule);
    expect(violation).toBeNull();
    expect(runSchedule(dicing, schedule).hash).toBe(hash);
  }
});

ciTest('removing an event does not change the draws of another', async () => {
  const whole = toDecisions(dicing, drawnFrom(3, 'portfolio')).schedule;
  const decisions = whole.decisions!.slice(0, 150);
  const all = draws({ ...whole, decisions });
  expect(new Set([...all.values()].map(([word]) => word)).size).toBe(all.size);
  await fc.assert(
    fc.property(fc.nat({ max: decisions.length - 1 }), (left) => {
      const others = draws({ ...whole, decisions: decisions.filter((_, i) => i !== left) });
      const shared = [...others].filter(([name]) => all.has(name));
      expect(shared.length).toBeGreaterThan(0);
      for (const [name, words] of shared)
        expect([name, ...words]).toEqual([name, ...all.get(name)!]);
    }),
    { numRuns: sized(30) },
  );
});

test('a retried request gets new draws', () => {
  const cluster = new Cluster(dicing);
  const words = ['a', 'b', 'a', 'a'].map((command) => {
    cluster.propose(1, command);
    return cluster.state(1).drawn[0];
  });
  expect(new Set(words).size).toBe(4);
});

test('a duplicated message gets new draws, and the same ones after a rewind', () => {
  const deliver = { do: 'deliver', from: 1, to: 2, kind: 'RequestVote', nth: 1 };
  const again = { ...deliver, again: true };
  const decisions = [
    { do: 'timeout', node: 1, timer: 'election' },
    { do: 'persist', node: 1 },
    deliver,
    again,
    again,
  ];
  const schedule = {
    scenario: 'dicing',
    seed: { high: 0, low: 1 },
    config: { ...CALM_CONFIG, peers: 3 },
    faults: [],
  };
  const simulation = simulate({ peer: dicing, ...withDecisions(schedule, decisions, false) });
  const wordAt = (position) => {
    simulation.runTo(position);
    return simulation.nodes[2].state.drawn[0];
  };
  const first = wordAt(3);
  const checkpoint = simulation.save();
  const copies = [4, 5].map(wordAt);
  expect(new Set([first, ...copies]).size).toBe(3);
  simulation.restore(checkpoint);
  expect([4, 5].map(wordAt)).toEqual(copies);
});
