import { describe, expect, test } from '@jest/globals';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { Recording } from '../../record/recording.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { dicing } from '../../test/peers/dicing.ts';
import { inPlace } from '../../test/peers/in-place.ts';
import { operated } from '../../test/peers/operated.ts';
import { preVoting } from '../../test/peers/pre-vote.ts';
import { tuned } from '../../test/peers/tuned.ts';
import { sized } from '../../test/tier.ts';
import { runSchedule } from '../run.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { simulate } from '../simulate.ts';
import { mixedVersions } from './mixed-versions.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SEEDS = sized(40);

function drawn(low: number): Schedule {
  const seed = { high: 0, low };
  const strategy = strategyNamed(low % 2 === 0 ? 'timed' : 'portfolio')!;
  return { scenario: 'upgrade', seed, ...strategy.draw(seed, 3 + (low % 3)) };
}

/** The next version, which waits longer before it sends a snapshot again. */
const patient = createRaftPeer({ resendsSnapshot: (heartbeats) => heartbeats >= 9 });

describe('a rolling upgrade', () => {
  const upgrade = mixedVersions([raft, patient], (_, start) => (start > 1 ? 1 : 0));

  ciTest('to a compatible version causes no violation', () => {
    for (let low = 1; low <= SEEDS; low++) {
      expect([low, runSchedule(upgrade, drawn(low)).violation?.message]).toEqual([low, undefined]);
    }
  });

  ciTest('runs both versions, each with its own behaviour', () => {
    const { events, size } = new Recording(upgrade, drawn(2));
    const versions = events.flatMap(({ touches }) => touches.map(({ state }) => state.version));
    expect(size).toBeGreaterThan(2);
    expect(new Set(versions)).toEqual(new Set([0, 1]));
  });

  ciTest(
    'to a version with messages unknown to the old one fails at a server with the old version',
    () => {
      const hasty = mixedVersions([raft, preVoting], (_, start) => (start > 1 ? 1 : 0));
      const codes = Array.from(
        { length: SEEDS },
        (_, i) => runSchedule(hasty, drawn(i + 1)).violation?.code,
      );
      expect(codes).toContain('threw');
    },
  );

  test('gives each version what it needs, whichever is the newest', () => {
    const back = (_: number, start: number) => (start > 1 ? 1 : 0);
    for (const older of [tuned, dicing] as const) {
      const mixed = mixedVersions([older, raft], back);
      expect(runSchedule(mixed, drawn(1)).violation).toBeNull();
      // A version may itself be a mixture of versions.
      const nested = mixedVersions([mixed], () => 0);
      expect(runSchedule(nested, drawn(1)).hash).toBe(runSchedule(mixed, drawn(1)).hash);
    }
  });

  ciTest('sends an old version no request that it does not handle', () => {
    const back = (_: number, start: number) => (start > 1 ? 1 : 0);
    // A transfer message would be different, because an old version does not recognize it.
    const reading = { ...operated, inputs: ['read'] } as const;
    const mixed = mixedVersions([raft, reading], back);
    expect(mixed.inputs).toEqual(['read']);
    const reads = Array.from({ length: SEEDS }, (_, i) => {
      const { violation, evaluations } = runSchedule(mixed, drawn(i + 1));
      expect([i + 1, violation?.message]).toEqual([i + 1, undefined]);
      return evaluations['Fresh Reads']!;
    });
    expect(reads.some((count) => count > 0)).toBe(true);
  });

  ciTest('with a mutable-state version can be rewound and resumed like any other', () => {
    const back = (_: number, start: number) => (start > 1 ? 1 : 0);
    const values = mixedVersions([raft, patient], back);
    for (const saves of [true, false]) {
      const mixed = mixedVersions([inPlace(raft, { saves }), patient], back);
      const schedule = drawn(2);
      const { hash } = runSchedule(values, schedule);
      const simulation = simulate({ peer: mixed, ...schedule });
      simulation.runTo(700);
      const checkpoint = simulation.save();
      simulation.run();
      simulation.restore(checkpoint);
      simulation.run();
      expect(simulation.hash.digest()).toBe(hash);
    }
  });

  test('requires at least one version', () => {
    expect(() => mixedVersions([], () => 0)).toThrow('expected at least one version');
  });
});
