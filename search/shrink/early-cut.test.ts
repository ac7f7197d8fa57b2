/** Liveness failures are shrunk in previews, and no guess reaches the caller. */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { crash, restart, timeout } from '../../record/counterexample/testing.ts';
import { rewriting } from '../../scenarios/bugs/planting.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { shrinkWithin, type SearchProgress } from './driver.ts';
import { previewsOf, runWithin, WHOLE, withCut, type Cut } from './early-cut.ts';
import type { Failing } from './trial.ts';
import { hastyHeartbeats } from '../../scenarios/bugs/testing/lab-bugs.ts';

function healing(
  decisions: readonly Decision[],
  changes: Partial<SimulationConfig> = {},
): Schedule {
  const disk = { ...CALM_CONFIG.disk, writeMinUs: 0, writeMaxUs: 0 };
  const config = { ...CALM_CONFIG, peers: 3, disk, ...changes };
  return withDecisions({ scenario: 'calm', seed: seedOf(1), config, faults: [] }, decisions, true);
}

function runCut(peer: Peer, schedule: Schedule, cut: Cut) {
  const simulation = simulate({ peer, ...withCut(schedule, cut) });
  const last = runWithin(simulation, cut);
  return { last, code: simulation.violation?.code, forUs: simulation.nowUs };
}

function deafTo(type: string): Peer {
  return withMembers(modernRaft, {
    step: (config, state, input) =>
      input.type === type ? { state, effects: [] } : modernRaft.step(config, state, input),
  });
}

function without(kind: string): Peer {
  return rewriting(raft, (effect) =>
    effect.type === 'send' && raft.kind(effect.message) === kind
      ? { type: 'cancelTimer', timer: 'none' }
      : effect,
  );
}

const FAILURES: readonly (readonly [code: string, peer: Peer])[] = [
  ['no-leader', without('RequestVote')],
  ['not-read', deafTo('read')],
  ['not-handed-over', deafTo('transfer')],
  ['not-reconfigured', deafTo('reconfigure')],
  ['leaders-change', without('Heartbeat')],
  ['too-many-messages', hastyHeartbeats],
];

test.each(leading(FAILURES, 1))('a preview shows %s in half of the time', (code, peer) => {
  const schedule = healing([]);
  const whole = runCut(peer, schedule, WHOLE);
  expect(whole.code).toBe(code);
  const preview = previewsOf(peer, schedule, runSchedule(peer, schedule).violation!).find(
    (each) => runCut(peer, schedule, { ...WHOLE, preview: each }).code === code,
  );
  expect(runCut(peer, schedule, { ...WHOLE, preview }).forUs).toBeLessThan(whole.forUs / 2);
});

test('a candidate ends once it has got further than the original', () => {
  const unlimited = { preview: undefined, last: Infinity };
  const { last } = runCut(without('RequestVote'), healing([]), unlimited);
  const { code, forUs } = runCut(raft, healing([]), { ...unlimited, last });
  expect(code).toBeUndefined();
  expect(forUs).toBeLessThan(runCut(raft, healing([]), unlimited).forUs / 5);
});

describe('a preview that misleads', () => {
  // A new server is slow to campaign, which looks in a preview like the bug: a restarted one never does.
  const peer = withMembers(raft, {
    init(config, durable) {
      const { state, effects } = raft.init(config, durable);
      const minUs = durable.term > 0 ? 1e9 : 3e6;
      const slow = effects.map((each) =>
        each.type === 'setTimer' ? { ...each, minUs, maxUs: minUs + 1e6 } : each,
      );
      return { state, effects: slow };
    },
    clusterSizes: [2],
  }) as Peer;
  const original = healing(
    [1, 2].flatMap((id) => [timeout(id), timeout(id), timeout(id), crash(id), restart(id)]),
    { peers: 2 },
  );

  function expectReal(best: Failing, first: Failing): void {
    const { violation, events } = runSchedule(peer, best.schedule);
    expect({ violation, events }).toEqual({ violation: best.violation, events: best.events });
    expect(identityOf(peer, best.schedule, best)).toBe(identityOf(peer, first.schedule, first));
  }

  /** Shrinks until `stops`, and returns the result with the lengths that the search worked on. */
  function shrinkUntil(stops: (progress: SearchProgress) => boolean, confirms = false) {
    const seen: SearchProgress[] = [];
    const onProgress = (progress: SearchProgress): void => {
      seen.push(progress);
      if (confirms) progress.confirm();
    };
    const options = { runs: 200, onProgress, stops: () => stops(seen.at(-1)!) };
    return { ...shrinkWithin(peer, original, options)!.result, seen };
  }

  ciTest('is corrected, and the search continues', () => {
    const { first, best, seen } = shrinkUntil(() => false);
    expect(seen.map(({ decisions }) => decisions)).toContain(0);
    // Each server campaigns and crashes. The heal phase restarts it.
    expect(best.decisions).toHaveLength(4);
    for (const each of new Set([best, ...seen.map((progress) => progress.best)]))
      expectReal(each, first);
  });

  test('is not returned by an interrupted search', () => {
    const { first, best, seen } = shrinkUntil(({ decisions }) => decisions === 0);
    expect(seen.at(-1)!.decisions).toBe(0);
    expectReal(best, first);
  });

  ciTest('gives the same result however often the caller confirms it', () => {
    const [rarely, often] = [false, true].map((confirms) => shrinkUntil(() => false, confirms));
    expect([often!.runs, often!.best.schedule]).toEqual([rarely!.runs, rarely!.best.schedule]);
  });
});

test('a search reports its original after two runs, and a stop then takes no whole run', () => {
  const stuck = without('RequestVote');
  let steps = 0;
  const peer = withMembers(stuck, { step: (...args) => (steps++, stuck.step(...args)) });
  runSchedule(peer, healing([timeout(1)]));
  const perRun = steps;
  steps = 0;
  const { result } = shrinkWithin(peer, healing([timeout(1)]), { stops: () => true })!;
  expect(result.best).toBe(result.first);
  expect(Math.round(steps / perRun)).toBe(2);
});

ciTest('a joint configuration that never ends shrinks from thousands of decisions', () => {
  const { name, peer, draw } = scenarioNamed('bug-joint-for-ever')!;
  const schedule = { scenario: name, seed: seedOf(3), ...draw(seedOf(3), 5) };
  const { first, best } = shrinkWithin(peer, schedule, {})!.result;
  expect(first.decisions.length).toBeGreaterThan(5_000);
  expect(best.violation.code).toBe('still-joint');
  expect(best.decisions.length).toBeLessThan(10);
});
