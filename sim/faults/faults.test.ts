import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import {
  CALM_CONFIG,
  MAX_TIME_US,
  type AdversaryConfig,
  type ADVERSARIES,
  type SimulationConfig,
} from '../schedule/config.ts';
import { Sequence } from '../random/choose.ts';
import { runSchedule } from '../run.ts';
import { simulate } from '../simulate.ts';
import type { Simulation } from '../engine/simulation.ts';
import {
  addReports,
  FAULT_NAMES,
  SITUATION_NAMES,
  type FaultName,
  type TallyReport,
} from '../coverage/tally.ts';
import type { Fault, Link } from '../schedule/fault.ts';
import { describeFault, describeNote } from '../../record/format/notes.ts';
import { drawPartition } from './partition-shapes.ts';
import { drawSwarm, EVERYTHING } from './swarm.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SEED = { high: 0, low: 3 };

function simulated(
  faults: readonly Fault[],
  config: Partial<SimulationConfig> = {},
  peer: Peer = raft,
): {
  readonly simulation: Simulation<never, never>;
  readonly notes: string[];
} {
  const notes: string[] = [];
  const simulation = simulate({
    peer,
    seed: SEED,
    faults,
    config: { ...CALM_CONFIG, durationUs: 6_000_000, healAtUs: 6_000_000, ...config },
    observer: {
      onEvent: () => {},
      onNote: (note) => {
        if (note.kind !== 'proposal') notes.push(describeNote(note));
      },
    },
  });
  simulation.run();
  return { simulation: simulation as never, notes };
}

const applied = (
  simulation: Simulation<never, never>,
  name: FaultName,
): readonly [number, number] => {
  const { attempted, applied: struck } = simulation.tally.report().faults[name];
  return [attempted, struck];
};

const leaderOf = (simulation: Simulation<never, never>): number =>
  simulation.nodes.findIndex((node, id) => id > 0 && node.view.role === 'leader');

describe('node faults', () => {
  test('a crashed node comes back as a new incarnation; crashing it twice has no effect', () => {
    const { simulation, notes } = simulated([
      { kind: 'crash', atUs: 1_000_000, forUs: 500_000, node: 2 },
      { kind: 'crash', atUs: 1_200_000, forUs: 900_000, node: 2 },
    ]);
    expect(simulation.nodes[2]!.incarnation).toBe(2);
    expect(simulation.nodes[2]!.up).toBe(true);
    expect(applied(simulation, 'crash')).toEqual([2, 1]);
    expect(notes).toEqual([
      'fault: crash n2 for 500 ms',
      'no effect: crash n2 for 900 ms',
      'over: crash n2 for 500 ms',
    ]);
  });

  test('a paused leader is replaced, and steps down when it resumes', () => {
    const leader = leaderOf(simulated([]).simulation);
    const { simulation } = simulated([
      { kind: 'pause', atUs: 1_000_000, forUs: 3_000_000, node: leader },
    ]);
    expect(simulation.ledger.leaders.size).toBeGreaterThan(1);
    expect(simulation.nodes[leader]!.incarnation).toBe(1);
    expect(simulation.nodes[leader]!.paused).toBe(false);
    expect(simulation.nodes[leader]!.service.appliedIndex).toBeGreaterThan(10);
    expect(simulation.tally.report().situations['stale-leader-deposed']).toBeGreaterThan(0);
  });

  ciTest('a clock that runs fast or jumps makes a follower campaign', () => {
    const elections = (faults: readonly Fault[]): number =>
      simulated(faults).simulation.ledger.leaders.size;
    expect(elections([])).toBe(1);
    const leaps = [1, 2, 3, 4, 5].map((node): Fault => ({
      kind: 'jump-clock',
      atUs: 2_000_000 + node,
      forUs: 0,
      node,
      byUs: 400_000,
    }));
    expect(elections(leaps)).toBeGreaterThan(1);
    const leader = leaderOf(simulated([]).simulation);
    const skews = [1, 2, 3, 4, 5].map((node): Fault => ({
      kind: 'skew-clock',
      atUs: 2_000_000,
      forUs: 2_000_000,
      node,
      ratePpm: node === leader ? -800_000 : 1_000_000,
    }));
    expect(elections(skews)).toBeGreaterThan(1);
  });

  test('a stalled disk delays commits but harms nothing', () => {
    const stalled = [1, 2, 3, 4, 5].map((node): Fault => ({
      kind: 'stall-disk',
      atUs: 0,
      forUs: 6_000_000,
      node,
      extraUs: 60_000,
    }));
    const { simulation } = simulated(stalled);
    expect(simulation.violation).toBeNull();
    expect(simulation.ledger.committedIndex).toBeGreaterThan(0);
    expect(simulation.ledger.committedIndex).toBeLessThan(
      simulated([]).simulation.ledger.committedIndex,
    );
  });
});

describe('after the chaos phase', () => {
  test('every fault has ended, and no new one starts', () => {
    const { simulation, notes } = simulated(
      [
        { kind: 'crash', atUs: 1_000_000, forUs: 4_000_000, node: 1 },
        { kind: 'partition', atUs: 1_000_000, forUs: 4_000_000, shape: 'isolate', links: [[2, 3]] },
        { kind: 'pause', atUs: 1_900_000, forUs: 4_000_000, node: 4 },
        { kind: 'pause', atUs: 2_500_000, forUs: 100_000, node: 5 },
      ],
      { healAtUs: 2_000_000 },
    );
    expect(simulation.nodes.slice(1).every((node) => node.up && !node.paused)).toBe(true);
    expect(simulation.network.isCut(2, 3)).toBe(false);
    expect(notes.filter((note) => note.startsWith('over'))).toHaveLength(3);
    expect(notes.join()).not.toContain('n5');
    expect(simulation.liveness).toMatchObject({ verdict: 'recovered' });
    const [client, probe] = simulation.workload.clients;
    expect(client).toMatchObject({ stopped: true });
    expect(probe!.answered).toBeGreaterThan(1);
  });

  test('a cluster that cannot recover is reported, with its state', () => {
    const deaf = {
      ...raft,
      step: ((config, state, input) =>
        input.type === 'message' && input.message.type === 'RequestVoteReply'
          ? { state, effects: [] }
          : raft.step(config, state, input)) as typeof raft.step,
    };
    const config = { ...CALM_CONFIG, durationUs: 9_000_000, healAtUs: 1_000_000 };
    const { violation, recovery } = runSchedule(deaf, {
      scenario: 'test',
      seed: SEED,
      config,
      faults: [],
    });
    expect(recovery).toBe('stuck');
    expect(violation).toMatchObject({ property: 'Liveness After Heal', kind: 'liveness' });
    expect(violation!.message).toMatch(/no leader 80000 ms after all faults had stopped \(n1 /);
  });
});

describe('the aftermath of faults', () => {
  const stuck = (faults: readonly Fault[], config: Partial<SimulationConfig> = {}): unknown =>
    simulated(faults, { durationUs: 16_000_000, healAtUs: 4_000_000, ...config }).simulation
      .liveness;

  test('timers on slow clocks are corrected', () => {
    const crawl = [1, 2, 3, 4, 5].map((node): Fault => ({
      kind: 'skew-clock',
      atUs: 1_000,
      forUs: 9_000_000,
      node,
      ratePpm: -900_000,
    }));
    expect(stuck(crawl)).toMatchObject({ verdict: 'recovered' });
  });

  test('all clocks run at the nominal rate, whatever their configured rates', () => {
    const skew = {
      kind: 'skew-clock',
      atUs: 1_000,
      forUs: 9_000_000,
      node: 2,
      ratePpm: 9,
    } as const;
    const clocks = { ratePpm: [-900_000, 7, 0, 10_000_000] };
    const config = { clocks, durationUs: 16_000_000, healAtUs: 4_000_000 };
    const { simulation } = simulated([skew], config);
    expect(simulation.nodes.map(({ ratePpm }) => ratePpm)).toEqual([0, 0, 0, 0, 0, 0]);
    expect(simulation.liveness).toMatchObject({ verdict: 'recovered' });
  });

  test('the run waits for long stalls to end', () => {
    const stalls = [1, 2, 3, 4, 5].map((node): Fault => ({
      kind: 'stall-disk',
      atUs: 3_000_000,
      forUs: 500_000,
      node,
      extraUs: 20_000_000,
    }));
    expect(stuck(stalls)).toMatchObject({ verdict: 'recovered' });
  });

  test('a run in which no protocol could recover is not a violation', () => {
    const raftConfig = {
      ...CALM_CONFIG.raft,
      electionTimeoutMinUs: 150_000,
      electionTimeoutMaxUs: 150_000,
    };
    const lockstep = { name: 'lockstep', chancePpm: 1_000_000, forUs: 200_000 } as const;
    const liveness = stuck([], { raft: raftConfig, adversaries: [lockstep] });
    expect(liveness).toMatchObject({ violation: null });
  });

  test('a pause interrupted by a crash does not end a later pause', () => {
    const { simulation, notes } = simulated([
      { kind: 'pause', atUs: 1_000_000, forUs: 1_000_000, node: 2 },
      { kind: 'crash', atUs: 1_200_000, forUs: 100_000, node: 2 },
      { kind: 'pause', atUs: 1_500_000, forUs: 9_000_000, node: 2 },
    ]);
    expect(notes).toContain('over: pause n2 for 1000 ms');
    expect(simulation.nodes[2]!.paused).toBe(true);
  });

  test('a leader without an entry of its own term is given one to commit (Raft §5.4.2)', () => {
    const { config, faults } = drawSwarm({ high: 0, low: 865 }, 5, {
      faults: ['partition', 'clog'],
      lossyNetwork: false,
      lossyDisk: false,
      adversaries: false,
      snapshots: false,
    });
    const noNoop = { ...config, raft: { ...config.raft, noopOnElection: false } };
    const result = runSchedule(raft, {
      scenario: 'partitions',
      seed: { high: 0, low: 865 },
      config: noNoop,
      faults,
    });
    expect(result).toMatchObject({ verdict: 'pass', recovery: 'recovered' });
  });
});

describe('adversaries', () => {
  const strikes: Record<keyof typeof ADVERSARIES, Partial<AdversaryConfig>> = {
    'isolate-committer': { chancePpm: 200_000, forUs: 800_000 },
    'crash-before-send': { chancePpm: 20_000, forUs: 300_000 },
    'crash-mid-write': { chancePpm: 20_000, forUs: 300_000 },
    'release-stale': { chancePpm: 100_000, forUs: 1 },
    'isolate-mid-change': { chancePpm: 500_000, forUs: 800_000 },
    'crash-mid-change': { chancePpm: 500_000, forUs: 300_000 },
    lockstep: { chancePpm: 900_000, forUs: 200_000 },
  };

  /** For the adversaries that wait for these events. */
  const CHANGES: readonly Fault[] = [1, 2, 3].flatMap((second) => [
    { kind: 'transfer', atUs: 1_000_000 * second, forUs: 0, node: second },
    {
      kind: 'reconfigure',
      atUs: 1_000_000 * second + 500_000,
      forUs: 0,
      voters: [1, 2, 3].filter((id) => id !== second),
      learners: [],
    },
  ]);

  test.each(Object.entries(strikes))(
    '%s strikes, is counted, and causes no violation in a correct peer',
    (name, strike) => {
      const adversary = { name, ...strike } as AdversaryConfig;
      const config = { adversaries: [adversary], healAtUs: 4_000_000 };
      const { simulation } = simulated(CHANGES, config, modernRaft);
      expect(simulation.violation).toBeNull();
      const [attempted, struck] = applied(simulation, adversary.name);
      expect(struck).toBeGreaterThan(0);
      expect(attempted).toBeGreaterThanOrEqual(struck);
      expect(simulation.liveness).toMatchObject({ verdict: 'recovered' });
    },
  );
});

describe('generated timelines', () => {
  const draws = Array.from({ length: 200 }, (_, i) =>
    drawSwarm({ high: 0, low: i + 1 }, 5, EVERYTHING),
  );

  test('are ordered, end with the chaos phase and stay in range', () => {
    for (const { config, faults } of draws) {
      expect(config.durationUs).toBeLessThanOrEqual(MAX_TIME_US);
      // Compares without `expect`, which would dominate thousands of iterations.
      const misplaced = faults.filter(
        (fault, i) =>
          fault.atUs < (faults[i - 1]?.atUs ?? 0) || fault.atUs + fault.forUs > config.healAtUs,
      );
      expect(misplaced).toEqual([]);
      expect(faults.filter((fault) => !/^[a-z-]+ /.test(describeFault(fault)))).toEqual([]);
    }
  });

  test('differ in which fault kinds they include', () => {
    const sets = new Set(
      draws.map(({ faults }) => [...new Set(faults.map(({ kind }) => kind))].sort().join()),
    );
    expect(sets.size).toBeGreaterThan(50);
    for (const kind of EVERYTHING.faults) {
      const runs = draws.filter(({ faults }) => faults.some((fault) => fault.kind === kind)).length;
      expect(runs).toBeGreaterThan(60);
      expect(runs).toBeLessThan(140);
    }
  });

  test('disabling one kind leaves the others unchanged', () => {
    const without = { ...EVERYTHING, faults: EVERYTHING.faults.filter((kind) => kind !== 'crash') };
    for (let low = 1; low <= 20; low++) {
      const all = drawSwarm({ high: 0, low }, 5, EVERYTHING).faults;
      expect(drawSwarm({ high: 0, low }, 5, without).faults).toEqual(
        all.filter(({ kind }) => kind !== 'crash'),
      );
    }
  });

  test('allow only what the scenario allows', () => {
    const nothing = {
      faults: [],
      lossyNetwork: false,
      lossyDisk: false,
      adversaries: false,
      snapshots: false,
    } as const;
    for (let low = 1; low <= 50; low++) {
      const { config, faults } = drawSwarm({ high: 0, low }, 5, nothing);
      expect(faults).toEqual([]);
      expect(config).toMatchObject({
        adversaries: [],
        network: { lossPpm: 0, duplicatePpm: 0, stragglerPpm: 0 },
        disk: { onCrash: 'keep' },
        service: { snapshotEvery: 0 },
      });
    }
  });
});

describe('partition shapes', () => {
  const has = (links: readonly Link[], from: number, to: number): boolean =>
    links.some(([a, b]) => a === from && b === to);

  ciTest(
    'every shape is generated, and each link joins two different servers and appears once',
    () => {
      const shapes = new Set<string>();
      for (let low = 1; low <= 300; low++) {
        const peers = 1 + (low % 7);
        const { shape, links } = drawPartition(new Sequence({ high: 0, low }, 'x'), peers);
        shapes.add(shape);
        expect(new Set(links.map(String)).size).toBe(links.length);
        for (const [from, to] of links) {
          expect(from).not.toBe(to);
          expect(Math.min(from, to)).toBeGreaterThanOrEqual(1);
          expect(Math.max(from, to)).toBeLessThanOrEqual(peers);
        }
        if (shape === 'halves' && peers > 1) expect(links.length).toBeGreaterThan(0);
        if (shape === 'ring' && peers === 5) expect(links).toHaveLength(10);
        if (shape === 'one-way-in' && peers > 1) {
          const [, victim] = links[0]!;
          expect(links.every(([, to]) => to === victim)).toBe(true);
          expect(links.some(([from, to]) => has(links, to, from))).toBe(false);
        }
      }
      expect(shapes.size).toBe(7);
    },
  );
});

test('tallies add up, in any order', () => {
  const reports = [1, 2, 3].map(
    (low): TallyReport =>
      runSchedule(raft, {
        scenario: 'x',
        seed: { high: 0, low },
        ...drawSwarm({ high: 0, low }, 3, EVERYTHING),
      }).tally,
  );
  const [a, b, c] = reports as [TallyReport, TallyReport, TallyReport];
  const sum = addReports(addReports(a, b), c);
  expect(addReports(c, addReports(b, a))).toEqual(sum);
  expect(Object.keys(sum.faults)).toEqual([...FAULT_NAMES]);
  expect(Object.keys(sum.situations)).toEqual([...SITUATION_NAMES]);
  expect(sum.situations['leader-elected']).toBeGreaterThanOrEqual(3);
});
