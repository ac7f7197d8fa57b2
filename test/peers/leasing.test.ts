/** Under every scheduler, an expired lease ends before its server handles any other event. */
import { describe, expect, test } from '@jest/globals';
import type { PeerId } from '../../contract/index.ts';
import { describeExpected } from '../../record/format/checks.ts';
import { withInvariants } from '../../scenarios/resolve-subject.ts';
import { crashBase } from '../../search/crash-points/base.ts';
import { findCrashPoints, sampleEvenly } from '../../search/crash-points/find.ts';
import { CrashTrials } from '../../search/crash-points/trials.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import type { Timers } from '../../sim/node/timers.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { Observer } from '../../sim/world/observer.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { Cluster } from '../../api/cluster/cluster.ts';
import { sized } from '../tier.ts';
import { leasing } from './leasing.ts';
import { lending, usedInTurn } from './lending.ts';
import { lonelyWalk } from './lonely-walker.ts';
import { ciTest } from '../tiered-test.ts';

/** The same peer without declared lease timers, so the simulator may fire them late. */
const careless = { ...leasing, name: 'careless', timer: () => null };

/** A timed run with all faults, in which clocks drift up to the bound that peers are given. */
function byTheClock(low: number): Schedule {
  const seed = { high: 0, low };
  const { config, faults } = strategyNamed('timed')!.draw(seed, 3);
  return {
    scenario: 'leases',
    seed,
    config: { ...config, clocks: { ratePpm: [50_000, -50_000] } },
    faults: faults.filter(({ kind }) => kind !== 'skew-clock' && kind !== 'jump-clock'),
  };
}

/** An undeclared lease breaks the rule for reads at once. This lets the run show the harm. */
function untilStale(schedule: Schedule): Schedule {
  return { ...schedule, config: { ...schedule.config, without: ['Read Quorum'] } };
}

/** The first seed in which `peer` would give a stale answer, or null. */
function firstAlarm(
  peer: typeof leasing,
  scheduleOf: (low: number) => Schedule,
  seeds: number,
): number | null {
  for (let low = 1; low <= seeds; low++) {
    const schedule = scheduleOf(low);
    const { violation } = runSchedule(peer, peer === careless ? untilStale(schedule) : schedule);
    if (violation === null) continue;
    expect(violation.property).toBe('Fresh Reads');
    return low;
  }
  return null;
}

/** Counts the events of a timed run that a server handled while its lease timer was overdue. */
function beforeLeases(peer: typeof leasing, schedule: Schedule): number {
  let count = 0;
  let stepped: Timers[] = [];
  const observer: Observer = {
    onStep({ node, input }) {
      // One lease may end after the other.
      if (input?.type === 'timer' && input.timer.startsWith('lease')) return;
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- observers get a narrower type
      stepped.push((node as unknown as { readonly timers: Timers }).timers);
    },
    onEvent({ event: { timeUs } }) {
      const isLate = (timers: Timers): boolean =>
        timers.names.some((name, slot) => {
          return name.startsWith('lease') && (timers.deadline(slot) ?? Infinity) <= timeUs;
        });
      if (stepped.some(isLate)) count++;
      stepped = [];
    },
  };
  expect(runSchedule(peer, schedule, { observer }).violation).toBeNull();
  return count;
}

const SEEDS = sized(8);

describe('no answer is stale', () => {
  ciTest('in timed runs, also after pauses', () => {
    const count = (peer: typeof leasing, scheduleOf = byTheClock): number => {
      const seeds = Array.from({ length: SEEDS }, (_, i) => i + 1);
      return seeds.reduce((sum, low) => sum + beforeLeases(peer, scheduleOf(low)), 0);
    };
    expect(count(leasing)).toBe(0);
    expect(count(careless, (low) => untilStale(byTheClock(low)))).toBeGreaterThan(0);
  });

  test('in walks, which are unaware of leases', () => {
    expect(firstAlarm(leasing, lonelyWalk, SEEDS)).toBeNull();
    expect(firstAlarm(careless, lonelyWalk, SEEDS)).not.toBeNull();
  });

  test('unless the peer forgets that clocks drift', () => {
    const forgetful: typeof leasing = {
      ...leasing,
      step: (config, state, input) => leasing.step({ ...config, clockDriftPpm: 0 }, state, input),
    };
    const low = firstAlarm(forgetful, lonelyWalk, SEEDS);
    expect(low).not.toBeNull();
    const schedule = lonelyWalk(low!);
    expect(runSchedule(forgetful, schedule).violation).toMatchObject({
      property: 'Fresh Reads',
      code: 'stale',
    });
    // Drift is the cause: the run passes if the peer allows for it, or if the clocks are exact.
    expect(runSchedule(leasing, schedule).verdict).toBe('pass');
    const config = { ...schedule.config, clocks: { ratePpm: [], driftPpm: 0 } };
    expect(runSchedule(forgetful, { ...schedule, config }).verdict).toBe('pass');
  });

  ciTest('in decisions, where those that skip the lease are rejected', () => {
    const low = firstAlarm(careless, lonelyWalk, SEEDS)!;
    const { best } = shrink(careless, untilStale(lonelyWalk(low)), 400)!;
    expect(runSchedule(careless, best.schedule).violation?.property).toBe('Fresh Reads');
    const { violation, inapplicable } = runSchedule(leasing, best.schedule);
    expect(violation).toBeNull();
    expect(inapplicable.map(({ reason }) => reason.code)).toContain('lease-over');
  });

  ciTest('when servers crash anywhere', () => {
    const { schedule } = crashBase(leasing, lonelyWalk(3), 400);
    const points = sampleEvenly(findCrashPoints(leasing, schedule).points, sized(8));
    const trials = new CrashTrials(leasing, schedule);
    expect(points.flatMap((point) => trials.try(point).findings)).toEqual([]);
  });
});

test('a scripted cluster names the overdue timer, and settling fires it', () => {
  const cluster = new Cluster(leasing);
  cluster.timeout(1);
  cluster.settle();
  cluster.timeout(1, 'heartbeat');
  cluster.settle();
  expect(cluster.state(1).lease).toBe('lease 1');
  // It lasts longer than the lease.
  cluster.timeout(2, 'promise');
  expect(() => cluster.propose(1, 'x')).toThrow(
    "n1's lease 1 timer has expired and must fire first",
  );
  cluster.propose(3, 'x');
  cluster.settle();
  expect(cluster.state(1).lease).toBe('');
  cluster.propose(1, 'x');
});

ciTest('a walk and its decisions are the same run', () => {
  for (let low = 1; low <= sized(4); low++) {
    const { schedule } = toDecisions(leasing, lonelyWalk(low));
    const { hash, inapplicable } = runSchedule(leasing, schedule);
    expect([low, hash, inapplicable]).toEqual([
      low,
      runSchedule(leasing, lonelyWalk(low)).hash,
      [],
    ]);
  }
});

ciTest('timed runs replay as decisions, whether or not clocks stay within their bounds', () => {
  for (let low = 1; low <= sized(4); low++) {
    const seed = { high: 0, low };
    const wild = { scenario: 'leases', seed, ...strategyNamed('timed')!.draw(seed, 3) };
    for (const schedule of [byTheClock(low), wild]) {
      const { schedule: told } = toDecisions(leasing, schedule);
      expect([low, runSchedule(leasing, told).inapplicable]).toEqual([low, []]);
    }
  }
});

describe('every order of events', () => {
  const bounds = { depth: 20, maxStates: 10_000, crashes: 0, proposals: 2, timeouts: 0 };
  const options = { ...bounds, interchangeable: false };
  const search = (peer) =>
    searchExhaustively(withInvariants('test', peer, [usedInTurn]), plainConfig(3), options);

  test('never uses an expired loan', () => {
    const { verdict, levels } = search(lending);
    expect([verdict, levels.length]).toEqual(['exhausted', 13]);
  });

  test('uses an expired loan if the lease timer is an ordinary timer', () => {
    const late = { ...lending, timer: () => null };
    const { violation, schedule } = search(late);
    expect([violation?.code, schedule?.decisions?.length]).toEqual(['late', 9]);
  });
});

describe('clocks beyond their bounds', () => {
  const cutOff = (node: PeerId): Fault => {
    const others = [1, 2, 3].filter((id) => id !== node);
    const links = others.flatMap((id) => [[id, node] as const, [node, id] as const]);
    return { kind: 'partition', shape: 'one alone', atUs: 5_010_000, forUs: 3_000_000, links };
  };
  const isSetBack = (node: PeerId): Fault => {
    return { kind: 'jump-clock', atUs: 5_000_000, forUs: 0, node, byUs: -3_000_000 };
  };

  /** In one of the runs the server is the leader. */
  function runs(faultsAt: (node: PeerId) => readonly Fault[]): RunResult[] {
    const clients = { ...CALM_CONFIG.clients, count: 12, thinkMaxUs: 2_000_000 };
    const config = { ...CALM_CONFIG, peers: 3, clients };
    const seed = { high: 0, low: 1 };
    return [1, 2, 3].map((node) =>
      runSchedule(leasing, { scenario: 'leases', seed, config, faults: faultsAt(node) }),
    );
  }

  test('make a stale answer expected', () => {
    const found = runs((node) => [isSetBack(node), cutOff(node)]);
    expect(found.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass']);
    const expected = found.flatMap((each) => each.expected ?? []);
    expect(expected.map((each) => describeExpected(each))).toEqual([
      expect.stringMatching(/^Fresh Reads, as clocks left their stated bounds: n\d answered/),
    ]);
  });

  test('are required for a stale answer', () => {
    const found = runs((node) => [cutOff(node)]);
    expect(found.flatMap(({ verdict, expected }) => [verdict, expected])).toEqual([
      'pass',
      null,
      'pass',
      null,
      'pass',
      null,
    ]);
  });
});
