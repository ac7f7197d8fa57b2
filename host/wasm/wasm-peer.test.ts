/** Simulates a Raft written in C. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { Session } from '../../debugger/session.ts';
import { Recording } from '../../record/recording.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { sized } from '../../test/tier.ts';
import { KIND_NAMES } from './abi.ts';
import { wasmPeer } from './wasm-peer.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SEEDS = sized(6);

async function load(name: string): Promise<Peer> {
  return wasmPeer({ module: new URL(`../../examples/wasm/${name}.wasm`, import.meta.url) });
}

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'wasm', seed, ...strategyNamed(strategy)!.draw(seed, 3 + (low % 3)) };
}

describe('a Raft in C', () => {
  ciTest.each(['timed', 'portfolio'])(
    'commits and recovers without a violation: %s',
    async (strategy) => {
      const peer = await load('raft');
      let committed = 0;
      for (let low = 1; low <= SEEDS; low++) {
        const result = runSchedule(peer, drawn(strategy, low));
        expect([low, result.violation?.message ?? null]).toEqual([low, null]);
        committed += result.committed;
      }
      expect(committed).toBeGreaterThan(5 * SEEDS);
    },
  );

  test('is deterministic, also in strict mode, as decisions and in another process', async () => {
    const peer = await load('raft');
    const schedule = drawn('uniform', 3);
    const { hash } = runSchedule(peer, schedule);
    expect(runSchedule(await load('raft'), schedule, { strict: true }).hash).toBe(hash);
    expect(runSchedule(peer, toDecisions(peer, schedule).schedule).hash).toBe(hash);
  });

  ciTest('can be rewound while other runs are active', async () => {
    const peer = await load('raft');
    const schedules = Array.from({ length: 4 }, (_, i) => drawn('timed', 10 + i));
    const expected = schedules.map((schedule) => runSchedule(peer, schedule).hash);
    const worlds = schedules.map((schedule) => simulate({ peer, ...schedule }));
    for (let position = 100; position <= 400; position += 100) {
      for (const world of worlds) world.runTo(position);
    }
    const checkpoints = worlds.map((world) => world.save());
    const ends = (): string[] =>
      worlds.map((world) => {
        world.run();
        return world.hash.digest();
      });
    expect(ends()).toEqual(expected);
    worlds.forEach((world, i) => world.restore(checkpoints[i]!));
    expect(ends()).toEqual(expected);
  });
});

describe('a bug in C', () => {
  /** Server that votes twice. */
  async function failing(): Promise<[Peer, Schedule]> {
    const peer = await load('votes-twice');
    for (let low = 1; ; low++) {
      const schedule = drawn('portfolio', low);
      const { violation } = runSchedule(peer, schedule);
      if (violation === null) continue;
      expect(violation.property).toBe('Vote Once');
      return [peer, schedule];
    }
  }

  ciTest('is found, shrinks to a few events, and can be stepped through', async () => {
    const [peer, schedule] = await failing();
    const { best } = shrink(peer, schedule, 200)!;
    expect(best.decisions.length).toBeLessThan(10);
    const session = new Session(peer, best.schedule);
    const { length } = new Recording(peer, best.schedule);
    const terms = (): number[] =>
      Array.from({ length: length + 1 }, (_, position) => {
        session.seek(position);
        return session.recording.viewAt(1, position)?.term ?? -1;
      });
    const forwards = terms();
    session.seek(0);
    expect(terms()).toEqual(forwards);
  });
});

test("the header's constants match the host's", () => {
  const header = readFileSync('examples/wasm/raft_sim.h', 'utf8');
  const [, kinds] = /enum message \{([^}]*)\}/.exec(header)!;
  expect(kinds!.split(',').length - 1).toBe(KIND_NAMES.length);
});
