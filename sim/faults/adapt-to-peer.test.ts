/** Tests the runs generated for peers that support additional inputs. */
import { describe, expect, test } from '@jest/globals';
import { modernRaft, raft } from '../../raft/index.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { sized } from '../../test/tier.ts';
import { runSchedule } from '../run.ts';
import type { GeneratedSchedule } from '../schedule/schedule.ts';
import { simulate } from '../simulate.ts';
import type { Observer } from '../world/observer.ts';
import { adaptToPeer } from './adapt-to-peer.ts';
import { drawSwarm, EVERYTHING } from './swarm.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SEEDS = Array.from({ length: sized(10) }, (_, i) => ({
  high: 0,
  low: i + 1,
}));

const chaos = SEEDS.map((seed) => adaptToPeer(modernRaft, seed, drawSwarm(seed, 5, EVERYTHING)));

function kinds({ faults }: GeneratedSchedule): readonly string[] {
  return faults.map(({ kind }) => kind);
}

test('a peer that supports no additional inputs gets an unchanged run', () => {
  for (const seed of SEEDS) {
    const drawn = drawSwarm(seed, 5, EVERYTHING);
    expect(adaptToPeer(raft, seed, drawn)).toBe(drawn);
  }
});

describe('a peer that supports membership changes', () => {
  test('gets operators, options and small initial clusters, each in some runs', () => {
    const all = chaos.flatMap(kinds);
    expect(all).toEqual(expect.arrayContaining(['transfer', 'reconfigure', 'crash']));
    expect(chaos.some((drawn) => !kinds(drawn).includes('reconfigure'))).toBe(true);
    const options = chaos.map(({ config }) => config.options?.['preVote']);
    expect(new Set(options)).toEqual(new Set([true, false]));
    const sizes = chaos.map(({ config }) => config.bootstrap?.voters.length ?? 5);
    expect(Math.min(...sizes)).toBeLessThan(Math.max(...sizes));
  });

  ciTest('changes its membership without a violation', () => {
    const results = chaos.map((drawn, i) =>
      runSchedule(modernRaft, { scenario: 'test', seed: SEEDS[i]!, ...drawn }),
    );
    expect(results.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
    for (const kind of ['transfer', 'reconfigure'] as const) {
      const applied = results.reduce((sum, { tally }) => sum + tally.faults[kind].applied, 0);
      expect(applied).toBeGreaterThan(SEEDS.length);
    }
  });

  test('also receives change requests in walks', () => {
    const asked = new Set<string>();
    let changes = 0;
    const observer: Observer = {
      onEvent() {},
      onRequest: (_node, { type }) => void asked.add(type),
      onStep({ input, answer }) {
        if (input?.type === 'reconfigure' && answer !== null && answer.index > 0) changes++;
      },
    };
    for (const seed of SEEDS.slice(0, 4)) {
      const drawn = strategyNamed('macros')!.draw(seed, 3);
      const schedule = { scenario: 'test', seed, ...adaptToPeer(modernRaft, seed, drawn) };
      expect(schedule.walk).toEqual(drawn.walk);
      expect(schedule.config.options).toBeDefined();
      // The heal phase makes requests of its own, so stop when the walk ends.
      const simulation = simulate({ peer: modernRaft, ...schedule, observer });
      while (!simulation.ended && !simulation.healed) simulation.runTo(simulation.position + 1);
      expect(simulation.violation).toBeNull();
    }
    expect(asked).toEqual(new Set(['read', 'transfer', 'reconfigure']));
    expect(changes).toBeGreaterThan(0);
  });
});
