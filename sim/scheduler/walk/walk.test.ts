import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { raft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { onConnections } from '../../../scenarios/recipes/connections.ts';
import { logStreaming } from '../../../test/peers/log-streaming.ts';
import { told } from '../../../test/peers/told.ts';
import { logShipping } from '../../../test/log-shipping-peer.ts';
import { toDecisions } from '../../to-decisions.ts';
import type { Peer } from '../../../contract/peer.ts';
import { parseSeed } from '../../random/choose.ts';
import { runSchedule, summarise } from '../../run.ts';
import { withRules } from '../../schedule/config.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { printScheduleFile } from '../../schedule/file/schedule-file.ts';
import { simulate } from '../../simulate.ts';
import { allStrategies } from '../../../search/strategies/index.ts';
import type { Strategy } from '../../../search/strategies/strategy.ts';
import { sized } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const WALKS = allStrategies().filter(({ name }) => !['portfolio', 'timed'].includes(name));

const seeds = fc.record({ high: fc.integer(), low: fc.integer() });

const RUNS = sized(15);

function drawn(strategy: Strategy, seed: Schedule['seed'], peers: number): Schedule {
  return { scenario: 'portfolio', seed, ...strategy.draw(seed, peers) };
}

/** Up to the heal phase, whose course depends on the clock. */
function withoutHeal(schedule: Schedule): Schedule {
  const { config } = schedule;
  return { ...schedule, config: { ...config, durationUs: config.healAtUs } };
}

describe.each(WALKS)('a walk with strategy $name', (strategy) => {
  ciTest('is deterministic, and the correct peer never fails in it', async () => {
    await fc.assert(
      fc.property(seeds, fc.integer({ min: 1, max: 7 }), (seed, peers) => {
        const schedule = drawn(strategy, seed, peers);
        const { violation, limit, hash } = runSchedule(raft, schedule);
        expect([violation, limit]).toEqual([null, null]);
        expect(runSchedule(raft, schedule).hash).toBe(hash);
      }),
      { numRuns: RUNS },
    );
  });

  ciTest('replays as decisions with the same hash, whatever the peer', async () => {
    const peers: Peer[] = [raft, ...PLANTED_BUGS.map(({ peer }) => peer)];
    await fc.assert(
      fc.property(seeds, fc.constantFrom(...peers), (seed, peer) => {
        const schedule = withoutHeal(drawn(strategy, seed, 3));
        const written = toDecisions(peer, schedule).schedule;
        const [walked, decided] = [runSchedule(peer, schedule), runSchedule(peer, written)];
        expect(decided.inapplicable).toEqual([]);
        expect([decided.hash, decided.violation]).toEqual([walked.hash, walked.violation]);
      }),
      { numRuns: RUNS },
    );
  });

  ciTest(
    'replays as decisions with the same hash on connections that occasionally break',
    async () => {
      let breaks = 0;
      await fc.assert(
        fc.property(seeds, fc.constantFrom<Peer>(raft, told, logStreaming), (seed, peer) => {
          const walk = drawn(strategy, seed, 3);
          const schedule = withoutHeal({ ...walk, ...onConnections(walk) });
          const written = toDecisions(peer, schedule).schedule;
          const [walked, decided] = [runSchedule(peer, schedule), runSchedule(peer, written)];
          expect(decided.inapplicable).toEqual([]);
          expect([decided.hash, decided.violation]).toEqual([walked.hash, walked.violation]);
          breaks += written.decisions!.filter((each) => each.do === 'disconnect').length;
        }),
        { numRuns: RUNS },
      );
      expect(breaks).toBeGreaterThan(RUNS);
    },
  );

  ciTest('resumes identically from any checkpoint', async () => {
    await fc.assert(
      fc.property(seeds, fc.nat(300), (seed, position) => {
        const schedule = drawn(strategy, seed, 3);
        const simulation = simulate({ peer: raft, ...schedule });
        simulation.runTo(position);
        const checkpoint = simulation.save();
        simulation.run();
        const { hash } = summarise(simulation);
        simulation.restore(checkpoint);
        simulation.run();
        expect(summarise(simulation).hash).toBe(hash);
        expect(runSchedule(raft, schedule).hash).toBe(hash);
      }),
      { numRuns: RUNS },
    );
  });

  ciTest('requires only the peer contract', () => {
    for (let low = 0; low < 20; low++) {
      // This protocol never changes its leader, so it could not recover without it.
      const schedule = withoutHeal(drawn(strategy, { high: 0, low }, 3));
      const { violation, events } = runSchedule(logShipping, schedule);
      expect(violation).toBeNull();
      expect(events).toBeGreaterThan(10);
    }
  });
});

test('a walk is not saved directly to a file, because strategies change', () => {
  const schedule = drawn(WALKS[0]!, { high: 0, low: 1 }, 3);
  const engine = { name: 'raft-sim', version: '0', semantics: 1 };
  const file = { engine, peer: { name: 'raft' }, schedule, expect: null };
  expect(() => printScheduleFile(file)).toThrow('written down');
});

test('a scenario can be generated with any strategy', () => {
  for (const { name } of allStrategies()) {
    expect(scenarioNamed(`canary@${name}`)?.peer).toBe(scenarioNamed('canary')!.peer);
  }
  for (const name of ['canary@', '@uniform', 'canary@nobody', 'canary@uniform@uniform']) {
    expect(scenarioNamed(name)).toBeUndefined();
  }
});

test('a bug that needs one cluster size is walked with that size', () => {
  const { config } = scenarioNamed('bug-half-a-quorum@uniform')!.draw({ high: 0, low: 1 }, 5);
  expect(config.peers).toBe(4);
});

test('a command reapplied after a restart does not count as an answer to the probe', () => {
  // The walk proposes c1.1, and a restarted server applies it after the faults have stopped.
  // Nothing new is ever committed.
  const scenario = scenarioNamed('bug-scan-stops-at-old-entry@macros')!;
  const seed = parseSeed('21474836711')!;
  const { config, ...rest } = scenario.draw(seed, 4);
  // This invariant would detect the bug earlier.
  const patient = withRules(config, { without: ['Commit Progress'] });
  const schedule = { scenario: scenario.name, seed, ...rest, config: patient };
  const { violation } = runSchedule(scenario.peer, schedule);
  expect(violation).toMatchObject({ property: 'Liveness After Heal' });
  expect(violation?.message).toContain('was not committed');
});

test("the walk's commands never collide with the probe's", () => {
  for (let low = 0; low < 2 * RUNS; low++) {
    const schedule = drawn(WALKS[0]!, { high: 21, low }, 3);
    const { config } = schedule;
    if (config.healAtUs === config.durationUs) continue;
    const simulation = simulate({ peer: raft, ...schedule });
    const offered = new Set<unknown>();
    while (!simulation.ended && simulation.host.services.probeCommand === undefined) {
      for (const { memory } of simulation.nodes) {
        for (const { command } of memory.entries) offered.add(command);
      }
      simulation.runTo(simulation.position + 1);
    }
    expect(simulation.host.services.probeCommand).toBeDefined();
    expect(offered.has(simulation.host.services.probeCommand)).toBe(false);
  }
});
