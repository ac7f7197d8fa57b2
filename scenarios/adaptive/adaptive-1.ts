/**
 * The default scenario. It adapts to what the peer declares: its inputs and options, whether it
 * needs a clock, and whether it promises a stable leader or progress without faults.
 *
 * A seed of a named scenario keeps its run, so a better mix needs a new name, as in adaptive-2.ts.
 */
import type { Peer, Us } from '../../contract/peer.ts';
import { macros } from '../../search/strategies/macros.ts';
import { portfolio } from '../../search/strategies/portfolio.ts';
import { traffic } from '../../search/strategies/traffic.ts';
import { adaptToPeer } from '../../sim/faults/adapt-to-peer.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import { serverIds, withBootstrap } from '../../sim/schedule/bootstrap.ts';
import { STEP_US } from '../../sim/world/scheduler.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';
import { drawEarlySuccessors } from '../recipes/adversaries.ts';
import { onConnections } from '../recipes/connections.ts';
import { withHealPhase } from '../../search/strategies/world.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Strategy } from '../../search/strategies/strategy.ts';

const MS = 1_000;

type Generator = Pick<Strategy, 'draw'>;

/** Generators, each with its relative number of runs. */
type Mix = readonly (readonly [Generator, number])[];

const healingMacros: Generator = {
  draw: (seed, peers) => withHealPhase(macros.draw(seed, peers), seed, 300),
};

const SMALL_CLUSTERS: Mix = [
  [traffic, 110],
  [healingMacros, 40],
  [portfolio, 49],
  [{ draw: drawBriefChaos }, 1],
];

/** The bugs that need four or more servers are mostly in elections, which macros reach best. */
const LARGE_CLUSTERS: Mix = [
  [traffic, 40],
  [healingMacros, 30],
  [portfolio, 130],
];

/** A peer that reads a clock cannot run in a walk. */
const TIMED: Mix = [
  [{ draw: drawBriefChaos }, 3],
  [{ draw: drawDeposedLeaders }, 6],
  [{ draw: drawBriefIsolations }, 1],
];

/** A class with files needs crashes in its compactions, repairs and restarts, which few walks reach. */
const FILES: Mix = [
  [{ draw: drawBusyFiles }, 15],
  [{ draw: drawRepairedFiles }, 25],
  [{ draw: drawQuietFiles }, 20],
];

/** Generates the run of `adaptive-1` for `peer`. */
export function drawAdaptive(peer: Peer, seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'adaptive');
  const walks = peers <= 3 ? SMALL_CLUSTERS : LARGE_CLUSTERS;
  const calm = peer.design?.includes('fault-free-progress') ? drawCalm(peer, seed, peers) : null;
  if (calm !== null) return calm;
  const mix = peer.needs?.includes('clock') === true ? TIMED : walks;
  const hasFiles = peer.adapterTraits?.files !== undefined && peer.adapterTraits.restarts !== false;
  const generator = pickFrom(draw, hasFiles ? [...walks, ...FILES] : mix);
  const adapted = adaptToPeer(peer, seed, generator.draw(seed, peers));
  const drawn =
    peer.adapterTraits?.isBlocking === true && generator !== traffic
      ? lengthened(adapted)
      : adapted;
  const { config } = drawn;
  const heals = config.healAtUs < config.durationUs;
  const { stableLeader = false, inputs = [] } = peer;
  if (heals && stableLeader !== false && peers > 2 && draw.chance(100_000)) {
    return { ...drawn, config: withPartialHeal(config, stableLeader) };
  }
  const service = { ...config.service, snapshotEvery: draw.pick([0, 0, 3]) };
  const recovering = { ...config, recovery: 'thorough' as const, ...(drawn.walk && { service }) };
  const run = heals ? { ...drawn, config: recovering } : drawn;
  return inputs.includes('sendFailed') && draw.chance(100_000) ? onConnections(run) : run;
}

/** Triples a walk, for a peer that needs an event for each of its many calls and writes. */
function lengthened(run: GeneratedSchedule): GeneratedSchedule {
  const { config, walk } = run;
  if (walk === undefined) return run;
  const moreUs = 2 * walk.events * STEP_US;
  return {
    ...run,
    config: {
      ...config,
      healAtUs: config.healAtUs + moreUs,
      durationUs: config.durationUs + moreUs,
    },
    walk: { ...walk, events: 3 * walk.events },
  };
}

/** The share of runs that end with a calm period, for a peer that promises progress without faults. */
const CALM_PPM = 100_000;

/**
 * Returns a run that ends with a calm period, or null if the seed is to have none. Half of them have
 * a walk before it, which may leave stale state behind. The others begin with few members, and so
 * have servers to add.
 */
function drawCalm(peer: Peer, seed: Seed, peers: number): GeneratedSchedule | null {
  const draw = new Sequence(seed, 'calm');
  if (!draw.chance(CALM_PPM)) return null;
  const hasPast = draw.chance(500_000) && peer.needs?.includes('clock') !== true;
  const drawn = adaptToPeer(peer, seed, withHealPhase(traffic.draw(seed, peers), seed, 300));
  const { config } = drawn;
  const options = { ...config.options };
  for (const [name, spec] of Object.entries(peer.options ?? {})) {
    const { tries = [spec.default], withoutFaults = tries } = spec;
    const allowed = tries.filter((value) => withoutFaults.includes(value));
    if (allowed.length === 0) return null;
    if (!allowed.includes(options[name]!)) options[name] = draw.pick(allowed);
  }
  const heartbeatUs = Math.floor(config.raft.electionTimeoutMinUs / 3);
  // Many small messages show whether a leader pipelines them.
  const pipelined = draw.chance(250_000) && { maxEntriesPerMessage: 1, maxInflight: 8 };
  const calm: SimulationConfig = {
    ...withLost(config, []),
    recovery: 'calm',
    raft: { ...config.raft, ...pipelined, heartbeatUs, noopOnElection: true },
    network: { ...config.network, fifo: true },
    service: { ...config.service, snapshotEvery: draw.pick([0, 0, 0, 3, 20]) },
    ...(peer.options && { options }),
  };
  if (hasPast) return { ...drawn, config: calm };
  const size = peer.inputs?.includes('reconfigure') ? draw.pick([1, draw.int(1, peers)]) : peers;
  const least = Math.min(peer.minVoters ?? 1, peers);
  const fresh = withBootstrap(calm, { voters: serverIds(Math.max(size, least)), learners: [] });
  const durationUs = STEP_US + config.durationUs - config.healAtUs;
  return { config: { ...fresh, healAtUs: STEP_US, durationUs }, faults: [] };
}

function pickFrom(draw: Sequence, mix: Mix): Generator {
  let rest = draw.int(
    1,
    mix.reduce((sum, [, weight]) => sum + weight, 0),
  );
  return mix.find(([, weight]) => (rest -= weight) <= 0)![0];
}

/** Sets the options under which the leader is stable, and heartbeats that leave it a margin. */
function withPartialHeal(
  config: SimulationConfig,
  promise: NonNullable<Peer['stableLeader']>,
): SimulationConfig {
  const { raft } = config;
  const heartbeatUs = Math.min(raft.heartbeatUs, Math.floor((raft.electionTimeoutMinUs * 2) / 5));
  return {
    ...withLost(config, []),
    recovery: 'partial',
    raft: { ...raft, heartbeatUs },
    ...(typeof promise === 'object' && { options: { ...config.options, ...promise } }),
  };
}

/** Chaos for five seconds, with clients that mostly read or mostly write. */
function drawBriefChaos(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'brief chaos');
  const { config, faults } = drawSwarm(seed, peers, EVERYTHING);
  const clients = { ...config.clients, readPpm: draw.pick([250_000, 800_000]) };
  const clocks = { ...config.clocks, uncertaintyUs: drawUncertainty(draw) };
  return shortened({ config: { ...config, clients, clocks }, faults }, 5_000 * MS, draw);
}

/** Leaders are replaced in quick succession, and their clients keep reading. */
function drawDeposedLeaders(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'deposed leaders');
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    raft: { ...CALM_CONFIG.raft, electionTimeoutMaxUs: 190 * MS, heartbeatUs: 70 * MS },
    clients: {
      ...CALM_CONFIG.clients,
      count: 6,
      thinkMaxUs: 250 * MS,
      timeoutUs: 60 * MS,
      readPpm: 700_000,
    },
    clocks: { ratePpm: [], uncertaintyUs: drawUncertainty(draw) },
    adversaries: [{ name: 'isolate-committer', chancePpm: 300_000, forUs: 400 * MS }],
  };
  return shortened({ config, faults: [] }, 5_000 * MS, null);
}

/** Clients keep writing, and servers crash between their system calls and soon restart. */
export function drawBusyFiles(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'busy files');
  const [chancePpm, forUs] = [draw.pick([1_000, 3_000]), draw.pick([5, 100]) * MS];
  const clients = { count: 2, thinkMaxUs: 30 * MS };
  return filesRun(draw, peers, clients, [{ name: 'crash-mid-write', chancePpm, forUs }]);
}

/** Leaders are cut off with entries that they must later drop, for other entries or for a snapshot. */
function drawRepairedFiles(seed: Seed, peers: number): GeneratedSchedule {
  if (peers < 3) return drawBusyFiles(seed, peers);
  const draw = new Sequence(seed, 'repaired files');
  // Each client leaves about one entry with a leader that is cut off.
  const run = filesRun(draw, peers, { count: 20, thinkMaxUs: 400 * MS, timeoutUs: 200 * MS }, [
    { name: 'crash-mid-write', chancePpm: 1_000, forUs: 5 * MS },
    { name: 'isolate-committer', chancePpm: 50_000, forUs: 400 * MS },
  ]);
  // A power loss often undoes the very call at which the crash was aimed.
  const disk = { ...run.config.disk, onCrash: draw.pick(['keep', 'lose'] as const) };
  return { ...run, config: { ...run.config, disk } };
}

/** Writes are few and crashes many, so a server often answers from what it has read at its start. */
function drawQuietFiles(seed: Seed, peers: number): GeneratedSchedule {
  return filesRun(new Sequence(seed, 'quiet files'), peers, { count: 1, thinkMaxUs: 150 * MS }, [
    { name: 'crash-mid-write', chancePpm: 30_000, forUs: 5 * MS },
  ]);
}

function filesRun(
  draw: Sequence,
  peers: number,
  load: Partial<SimulationConfig['clients']>,
  adversaries: SimulationConfig['adversaries'],
): GeneratedSchedule {
  const clients = { ...CALM_CONFIG.clients, thinkMinUs: 5 * MS, timeoutUs: 100 * MS, ...load };
  const config = { ...CALM_CONFIG, peers, clients, adversaries };
  return shortened({ config, faults: [] }, 1_500 * MS, draw);
}

/** Leaders are cut off while clients read, on clocks that use all of their tolerance. */
function drawBriefIsolations(seed: Seed, peers: number): GeneratedSchedule {
  if (peers < 3) return drawBriefChaos(seed, peers);
  const draw = new Sequence(seed, 'brief isolations');
  const { config, faults } = drawEarlySuccessors(seed, peers);
  const clients = { ...config.clients, count: 6, thinkMaxUs: draw.pick([100, 400]) * MS };
  const clocks = { ...config.clocks, uncertaintyUs: drawUncertainty(draw) };
  const adversaries = [
    { name: 'isolate-committer', chancePpm: 200_000, forUs: 2_000 * MS } as const,
  ];
  const drawn = { config: { ...config, clients, clocks, adversaries }, faults };
  return shortened(drawn, 8_000 * MS, null);
}

/** From a good time service to a clock that has lost its source for hours. */
function drawUncertainty(draw: Sequence): Us {
  return draw.pick([10, 300, 1_000]) * MS;
}

/** Ends the faults at `healAtUs`. With `draw`, one run in four keeps its heal phase. */
function shortened(
  { config, faults }: GeneratedSchedule,
  healAtUs: Us,
  draw: Sequence | null,
): GeneratedSchedule {
  const heals = draw?.chance(250_000) ?? false;
  const phaseUs = Math.max(
    config.durationUs - config.healAtUs,
    20 * config.raft.electionTimeoutMaxUs,
  );
  const durationUs = healAtUs + (heals ? phaseUs : 0);
  return {
    config: { ...(heals ? config : withLost(config, [])), healAtUs, durationUs },
    faults: faults.filter(({ atUs }) => atUs < healAtUs),
  };
}
