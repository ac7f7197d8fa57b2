/**
 * Conformance scenarios: a few timed runs with clients and faults, after which the cluster must
 * recover. A fact checks one step; a scenario checks that the steps work together.
 */
import type { OptionValues, Peer, PeerId } from '../../contract/index.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Fault, Link } from '../../sim/schedule/fault.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { withEventLimit } from '../cluster/contract-cases.ts';
import { handles, Nonconformity, NotReached } from './facts/fact-cluster.ts';
import type { Feature } from './facts/features.ts';
import { runForTest, throwIfFailed } from '../property/failure.ts';

export interface Scenario {
  /** The title of the case. Users' `deviations` refer to it, so it must not change. */
  readonly name: string;
  readonly source: string;
  readonly needs?: readonly Feature[];
  /** Overrides for the default: five servers, three busy clients and a reliable network. */
  readonly config?: Partial<SimulationConfig>;
  readonly faults?: readonly Fault[];
  /** The minimum number of commands answered in each run. Default: 1. */
  readonly answers?: number;
  /** The maximum number of leaders elected in each run. Default: no limit. */
  readonly elections?: number;
}

const MS = 1_000;

/** Faults end here, and the cluster has twenty of the longest election timeouts to recover. */
const HEAL_MS = 3_000;
const RECOVERY_MS = 6_000;

/** Delays, timeouts and the peer's options differ from run to run. */
const RUNS = 3;

const BASE: SimulationConfig = {
  ...CALM_CONFIG,
  healAtUs: HEAL_MS * MS,
  durationUs: (HEAL_MS + RECOVERY_MS) * MS,
  clients: { ...CALM_CONFIG.clients, count: 3, thinkMinUs: 10 * MS, thinkMaxUs: 50 * MS },
};

/**
 * Throws if an invariant is violated, the cluster does not recover, or it misses the scenario's
 * bounds on answers and elections.
 */
export function play(peer: Peer, scenario: Scenario): void {
  const { answers = 1, elections = Infinity } = scenario;
  for (let run = 0; run < RUNS; run++) {
    const schedule = buildSchedule(peer, scenario, run);
    const result = runForTest(peer, schedule);
    const { recovery, recoveryReason, answered, tally } = result;
    const elected = tally.situations['leader-elected'];
    const isUnstable =
      result.violation === null
        ? elected > elections
        : ['leaders-change', 'leader-lost'].includes(result.violation.code);
    if (isUnstable && mayBeDisrupted(peer, scenario)) throw new NotReached('needs `stableLeader`');
    throwIfFailed(result);
    const problem =
      recovery !== 'recovered'
        ? `a cluster that recovers, found it ${recovery ?? 'still running'}: ${recoveryReason}`
        : answered < answers
          ? `answers to ${answers} commands, found ${answered}`
          : elected > elections
            ? `${elections} elections at most, found ${elected}`
            : null;
    if (problem !== null) throw new Nonconformity(`expected ${problem}`, peer, schedule);
  }
}

/** Whether a removed server may keep deposing the leader, which only `stableLeader` rules out. */
export function mayBeDisrupted({ stableLeader = false }: Peer, { needs = [] }: Scenario): boolean {
  return stableLeader === false && needs.includes('reconfigure');
}

function buildSchedule(peer: Peer, { config, faults = [] }: Scenario, run: number): Schedule {
  const all = withEventLimit({ ...BASE, ...config });
  // A peer that handles `sendFailed` relies on connections.
  const transport = handles(peer, 'sendFailed') ? 'connections' : all.network.transport;
  return {
    scenario: 'conformance',
    seed: { high: 0, low: run + 1 },
    config: { ...all, network: { ...all.network, transport }, options: optionsForRun(peer, run) },
    faults: faults.toSorted((a, b) => a.atUs - b.atUs),
  };
}

/** The peer's options: each run changes one more of them from its default. */
function optionsForRun({ options }: Peer, run: number): OptionValues | undefined {
  if (options === undefined) return undefined;
  return Object.fromEntries(
    Object.entries(options).map(([name, { default: usual, tries = [] }], i) => [
      name,
      i < run ? (tries.find((value) => value !== usual) ?? usual) : usual,
    ]),
  );
}

/** When a fault begins and how long it lasts, in virtual milliseconds. */
function during(atMs: number, forMs: number): { readonly atUs: number; readonly forUs: number } {
  return { atUs: atMs * MS, forUs: forMs * MS };
}

/** The links between servers of different groups. */
function between(...groups: readonly (readonly PeerId[])[]): Link[] {
  return groups.flatMap((group) =>
    groups
      .filter((other) => other !== group)
      .flatMap((other) => group.flatMap((from) => other.map((to): Link => [from, to]))),
  );
}

const ALL = [1, 2, 3, 4, 5] as const;

/** Constant latencies keep servers in lockstep forever, unless they randomise their timeouts. */
const LOCKSTEP = {
  network: { ...CALM_CONFIG.network, latencyMinUs: MS, latencyMaxUs: MS, fifo: true },
  disk: { ...CALM_CONFIG.disk, writeMinUs: MS, writeMaxUs: MS },
} as const;

/** Failures of servers, disks and clocks. */
const SERVER_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a leader goes on leading and serves its clients, as long as nothing happens',
    source: 'Raft §5.2',
    answers: 20,
    elections: 3,
  },
  {
    name: 'servers that start in the same moment elect a leader',
    source: 'Raft §5.2',
    config: LOCKSTEP,
    answers: 20,
  },
  {
    name: 'servers crash one after the other, under load',
    source: 'Raft §5.5',
    answers: 10,
    faults: ALL.map((node): Fault => ({ kind: 'crash', node, ...during(400 + node * 450, 350) })),
  },
  {
    name: 'all servers crash at once, in the middle of their writes',
    source: 'Raft figure 2',
    config: { disk: { writeMinUs: MS, writeMaxUs: 20 * MS, onCrash: 'tear' } },
    faults: [700, 1_500, 2_300].flatMap((atMs) =>
      ALL.map((node): Fault => ({ kind: 'crash', node, ...during(atMs, 50) })),
    ),
  },
  {
    name: 'two of five servers never come back',
    source: 'Raft §5.5',
    config: { lostForGood: [1, 2] },
    faults: [{ kind: 'crash', node: 1, ...during(1_000, 500) }],
  },
  {
    name: 'disks are slow for a while, one after the other',
    source: 'Raft §5.6',
    answers: 10,
    faults: ALL.map((node): Fault => ({
      kind: 'stall-disk',
      node,
      extraUs: 150 * MS,
      ...during(300 + node * 450, 400),
    })),
  },
  {
    name: 'servers stand still for a while, and go on where they were',
    source: 'Raft §5.6',
    answers: 10,
    faults: ALL.map((node): Fault => ({ kind: 'pause', node, ...during(300 + node * 450, 420) })),
  },
  {
    name: 'clocks run at different speeds',
    source: 'Raft §5.6',
    answers: 20,
    config: { clocks: { ratePpm: [50_000, -50_000, 20_000, -20_000, 0] } },
  },
  {
    name: 'a follower that was away for long gets a snapshot',
    source: 'Raft §7',
    needs: ['snapshots'],
    answers: 20,
    config: { service: { ...CALM_CONFIG.service, snapshotEvery: 5 } },
    faults: [4, 5].map((node): Fault => ({ kind: 'crash', node, ...during(500, 2_000) })),
  },
  {
    name: 'clients repeat their commands at servers that have restarted from snapshots',
    source: 'Dissertation §6.3',
    needs: ['snapshots'],
    config: {
      peers: 3,
      service: { ...CALM_CONFIG.service, snapshotEvery: 1 },
      disk: { ...CALM_CONFIG.disk, writeMinUs: 5 * MS, writeMaxUs: 30 * MS },
      // Clients time out about when the writes complete, so many commands enter the log twice.
      clients: {
        ...CALM_CONFIG.clients,
        count: 4,
        thinkMinUs: 0,
        thinkMaxUs: 10 * MS,
        timeoutUs: 30 * MS,
      },
    },
    faults: [400, 1_000, 1_600, 2_200].flatMap((atMs) =>
      [1, 2, 3].map((node): Fault => ({ kind: 'crash', node, ...during(atMs, 20) })),
    ),
  },
  {
    name: 'disks refuse writes for a while, one after the other',
    source: 'Raft §5.5',
    needs: ['writeFailed'],
    faults: ALL.map((node): Fault => ({
      kind: 'disk-error',
      node,
      reason: 'full',
      ...during(300 + node * 450, 300),
    })),
  },
];

const { network } = CALM_CONFIG;

function partition(links: readonly Link[], atMs: number, forMs: number): Fault {
  return { kind: 'partition', shape: 'groups', links, ...during(atMs, forMs) };
}

/** The links between `server` and all others. */
function linksOf(server: PeerId): Link[] {
  const others = ALL.filter((id) => id !== server);
  return between([server], others);
}

const EVERY_SERVER_ALONE = ALL.map((server, i) => partition(linksOf(server), 400 + i * 450, 500));

/** Networks that lose, duplicate, reorder and partition (Raft §5.1, §5.4.2). */
const LINK_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a majority goes on while the others are cut off, and they catch up',
    source: 'Raft §5.3',
    answers: 10,
    faults: [
      partition(between([1, 2], [3, 4, 5]), 500, 800),
      partition(between([1, 3, 5], [2, 4]), 1_700, 800),
    ],
  },
  {
    name: 'one server after the other is cut off',
    source: 'Raft §5.1',
    answers: 10,
    faults: EVERY_SERVER_ALONE,
  },
  {
    name: 'leaders are cut off again and again, with entries that nobody else has',
    source: 'Raft §5.4.2',
    config: {
      raft: { ...CALM_CONFIG.raft, noopOnElection: false, maxEntriesPerMessage: 1, maxInflight: 1 },
      adversaries: [{ name: 'isolate-committer', chancePpm: 200_000, forUs: 400 * MS }],
    },
    faults: EVERY_SERVER_ALONE,
  },
  {
    name: 'servers that reach the others one way only do not stop the cluster for good',
    source: 'Raft §5.1',
    faults: [1, 3, 5].map((server, i) =>
      partition(
        linksOf(server).filter(([from]) => from === server),
        400 + i * 800,
        700,
      ),
    ),
  },
  {
    name: 'two halves that only one server connects come together again',
    source: 'Raft §5.2',
    faults: [partition(between([1, 2], [4, 5]), 500, 2_000)],
  },
  {
    name: 'a network that loses, repeats and delays messages',
    source: 'Raft §5.5',
    answers: 5,
    config: {
      network: {
        ...network,
        lossPpm: 100_000,
        duplicatePpm: 100_000,
        stragglerPpm: 100_000,
        stragglerMaxUs: 500 * MS,
      },
    },
  },
  {
    name: 'connections that break',
    source: 'Raft §5.5',
    answers: 5,
    config: { network: { ...network, transport: 'connections', lossPpm: 20_000 } },
  },
];

function reconfigure(
  atMs: number,
  voters: readonly PeerId[],
  learners: readonly PeerId[] = [],
): Fault {
  return { kind: 'reconfigure', voters, learners, ...during(atMs, 0) };
}

function transfer(atMs: number, node: PeerId): Fault {
  return { kind: 'transfer', node, ...during(atMs, 0) };
}

const THREE_OF_FIVE = { bootstrap: { voters: [1, 2, 3], learners: [] } } as const;

/** Membership changes and leadership transfers under load (Dissertation §3.10, chapter 4). */
const OPERATOR_SCENARIOS: readonly Scenario[] = [
  {
    name: 'servers are replaced one by one, under load',
    source: 'Dissertation §4.1',
    needs: ['reconfigure'],
    answers: 20,
    config: THREE_OF_FIVE,
    faults: [
      reconfigure(700, [1, 2, 3, 4]),
      reconfigure(1_100, [2, 3, 4]),
      reconfigure(1_500, [2, 3, 4, 5]),
      reconfigure(1_900, [3, 4, 5]),
    ],
  },
  {
    name: 'the cluster changes as a whole while its servers crash',
    source: 'Raft §6',
    needs: ['reconfigure'],
    config: THREE_OF_FIVE,
    faults: [
      reconfigure(700, [3, 4, 5]),
      ...[1, 2, 3].map((node): Fault => ({ kind: 'crash', node, ...during(702 + node, 300) })),
      reconfigure(1_500, [1, 2, 3], [4, 5]),
      ...[3, 4, 5].map((node): Fault => ({ kind: 'crash', node, ...during(1_500 + node, 300) })),
    ],
  },
  {
    name: 'a server that was removed while it was away does not disturb the others',
    source: 'Dissertation §4.2.3',
    needs: ['reconfigure'],
    elections: 5,
    faults: [
      { kind: 'partition', shape: 'n5', links: between([1, 2, 3, 4], [5]), ...during(500, 400) },
      reconfigure(700, [1, 2, 3, 4]),
    ],
  },
  {
    name: 'the leadership moves again and again, under load',
    source: 'Dissertation §3.10',
    needs: ['transfer'],
    answers: 20,
    faults: [1, 2, 3, 4, 5, 1, 2].map((node, i) => transfer(600 + i * 300, node)),
  },
  {
    name: 'a leader whose successor is gone goes on leading',
    source: 'Dissertation §3.10',
    needs: ['transfer'],
    config: { lostForGood: [4, 5] },
    faults: [transfer(2_999, 4), transfer(2_999, 5)],
  },
];

export const SCENARIOS: readonly Scenario[] = [
  ...SERVER_SCENARIOS,
  ...LINK_SCENARIOS,
  ...OPERATOR_SCENARIOS,
];
