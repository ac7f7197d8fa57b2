import { describe, expect, test } from '@jest/globals';
import { fuzz } from '../../api/fuzz.ts';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { parseSeed } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import { withRules } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { parseScheduleFile, printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import { searchOf, shrink, type ShrinkResult } from './shrink.ts';
import { searchAdaptively } from './strategies.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

function scheduleOf(scenario: string, seed: string, peers = 5): Schedule {
  const value = parseSeed(seed)!;
  return { scenario, seed: value, ...scenarioNamed(scenario)!.draw(value, peers) };
}

function shrunk(scenario: string, seed: string, maxRuns = 1_000): ShrinkResult {
  const key = `${scenario} ${seed} ${maxRuns}`;
  const known = results.get(key) ?? shrinkAnew(scenario, seed, maxRuns);
  results.set(key, known);
  return known;
}

const results = new Map<string, ShrinkResult>();

function shrinkAnew(scenario: string, seed: string, maxRuns: number): ShrinkResult {
  const result = shrink(scenarioNamed(scenario)!.peer, scheduleOf(scenario, seed), maxRuns);
  if (result === null) throw new Error(`seed ${seed} of ${scenario} passes`);
  return result;
}

/** Failing seeds, each with the maximum number of decisions after shrinking. */
const FAILING = [
  ['canary', '11', 3],
  ['bug-early-ack', '3', 4],
  ['bug-commit-by-counting', '23', 36],
  ['bug-snapshot-past-applied', '2', 12],
  ['canary', '2', 3],
  ['bug-forgotten-vote', '3', 14],
] as const;

const SHRUNK = leading(FAILING, 2);
const SEEDS = SHRUNK.map(([scenario, seed]): [string, string] => [scenario, seed]);

describe('shrinking', () => {
  ciTest.each(SHRUNK)(
    '%s, seed %s: at most %i decisions, and still the same failure',
    (scenario, seed, most) => {
      const { peer } = scenarioNamed(scenario)!;
      const { eventsGiven, best, isMinimal } = shrunk(scenario, seed);
      const before = runSchedule(peer, scheduleOf(scenario, seed));
      const after = runSchedule(peer, best.schedule);
      expect(isMinimal).toBe(true);
      expect(eventsGiven).toBe(before.events);
      expect(best.decisions.length).toBeLessThanOrEqual(most);
      expect(best.schedule.decisions).toEqual(best.decisions);
      expect(signatureOf(after.violation!)).toBe(signatureOf(before.violation!));
      expect(after.events).toBe(best.events);
      expect(after.inapplicable).toEqual([]);
    },
  );

  ciTest.each(SEEDS)('%s, seed %s: removing any decision removes the failure', (scenario, seed) => {
    const { peer } = scenarioNamed(scenario)!;
    const { best } = shrunk(scenario, seed);
    const { schedule, decisions } = best;
    const signature = signatureOf(best.violation);
    decisions.forEach((_, at) => {
      const without = { ...schedule, decisions: decisions.filter((__, i) => i !== at) };
      const { violation } = runSchedule(peer, without);
      expect(violation === null ? null : signatureOf(violation)).not.toBe(signature);
    });
  });

  ciTest('reduces thousands of events to Figure 8', () => {
    const { config, ...rest } = scheduleOf('bug-commit-by-counting', '21');
    // That check would end the run at the wrong commit, long before the entry is lost.
    const schedule = { ...rest, config: withRules(config, { without: ['Commit Own Term'] }) };
    const { peer } = scenarioNamed('bug-commit-by-counting')!;
    const { best, eventsGiven } = shrink(peer, schedule, 2_500)!;
    expect(eventsGiven).toBeGreaterThan(5_000);
    expect(best.violation.property).toBe('Leader Completeness');
    expect(best.schedule.config.peers).toBe(3);
    expect(best.decisions.length).toBeLessThan(30);
  });

  ciTest('is deterministic', () => {
    expect(shrinkAnew('bug-early-ack', '3', 500)).toEqual(shrinkAnew('bug-early-ack', '3', 500));
  });

  ciTest('servers and commands are named in the order in which they appear', () => {
    const { decisions } = shrunk('bug-commit-by-counting', '21', 2_500).best;
    expect(decisions[0]).toEqual({ do: 'timeout', node: 1, timer: 'election' });
    const commands = decisions.flatMap((each) => (each.do === 'propose' ? [each.command] : []));
    expect(commands).toEqual(commands.map((_, i) => 16_777_216 + i + 1));
  });

  test.each(
    leading(
      [
        ['canary@macros', 12],
        ['bug-stale-snapshot-installed', 400],
      ] as const,
      1,
    ),
  )('%s gets the counterexample of fuzz() with the same %i runs', (scenario, runs) => {
    const { peer } = scenarioNamed(scenario)!;
    const [failure] = fuzz(peer, { scenario, runs: 60, shrink: runs }).failures;
    const { first, best } = shrink(peer, failure!.schedule, runs)!;
    expect(best.schedule).toEqual(failure!.shrunk!.schedule);
    expect(best.decisions.length).toBeLessThan(first.decisions.length);
  });

  test('does not shrink a passing run', () => {
    expect(shrink(raft, scheduleOf('chaos', '1'), 10)).toBeNull();
  });

  test.each(leading([1, 25, 2, 100], 1, 2))(
    'respects a budget of %i runs and still returns a failing schedule',
    (budget) => {
      const { runs, isMinimal, best } = shrunk('bug-commit-by-counting', '22', budget);
      expect(runs).toBe(budget);
      expect(isMinimal).toBe(false);
      const { peer } = scenarioNamed('bug-commit-by-counting')!;
      expect(runSchedule(peer, best.schedule).verdict).toBe('violation');
    },
  );

  ciTest(
    'every intermediate schedule fails, fits in a file and is no longer than the previous one',
    () => {
      const { peer } = scenarioNamed('bug-forgotten-vote')!;
      const seen = new Set<Schedule>();
      let length = Infinity;
      const original = scheduleOf('bug-forgotten-vote', '5');
      const search = searchOf(peer, original, { runs: 1_000 })!;
      for (const { best } of searchAdaptively(search, original.seed)) {
        expect(best.decisions.length).toBeLessThanOrEqual(length);
        length = best.decisions.length;
        seen.add(best.schedule);
      }
      expect(seen.size).toBeGreaterThan(3);
      for (const schedule of seen) {
        expect(runSchedule(peer, schedule).verdict).toBe('violation');
        const file = {
          engine: { name: 'raft-sim', version: '0.0.0', semantics: 1 },
          peer: { name: peer.name },
          schedule,
          expect: null,
        };
        expect(parseScheduleFile(printScheduleFile(file), 'x').schedule).toEqual(schedule);
      }
    },
  );

  ciTest('a shrunk schedule can be shrunk again', () => {
    const { peer } = scenarioNamed('canary')!;
    const { best } = shrunk('canary', '11');
    const again = shrink(peer, best.schedule, 1_000)!;
    expect(again.best.decisions.length).toBe(best.decisions.length);
  });

  ciTest('a cluster that never recovers shrinks to the cause', () => {
    const mute = {
      ...raft,
      step: (...args: Parameters<typeof raft.step>): ReturnType<typeof raft.step> => {
        const { state, effects } = raft.step(...args);
        return { state, effects: effects.filter(({ type }) => type !== 'send') };
      },
    };
    const { best } = shrink(mute, scheduleOf('chaos', '3'), 300)!;
    expect(runSchedule(mute, best.schedule).violation?.kind).toBe('liveness');
    expect(best.decisions).toEqual([]);
  });
});

ciTest('a retried read stays a retry: clients that lose answers are not simplified away', () => {
  const schedule = scheduleOf('canary', '11');
  const clients = { ...schedule.config.clients, losesAnswers: true as const };
  const lossy = { ...schedule, config: { ...schedule.config, clients } };
  const result = shrink(scenarioNamed('canary')!.peer, lossy, 200);
  expect(result!.best.schedule.config.clients).toMatchObject({ count: 0, losesAnswers: true });
});
