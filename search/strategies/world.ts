/**
 * Generates the configuration of a walk. It is the same for all walkers, so strategies can be
 * compared.
 */
import type { Us } from '../../contract/peer.ts';
import { Sequence, seedOf, type SeedLike, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import { drawLost } from '../../sim/faults/swarm.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { GeneratedSchedule, WalkerPlan, WalkPlan } from '../../sim/schedule/schedule.ts';
import { STEP_US } from '../../sim/world/scheduler.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** The events that a walker chooses in one run; fewer if a heal phase follows. */
export const WALK_EVENTS = 300;

/** The fewest events of a walk before a heal phase. */
const SHORTEST_WALK = 10;

/**
 * One in this many walks ends with a heal phase, which costs several times the events of the walk.
 */
const HEALS_ONE_IN = 4;

/** In one of this many heal phases, leaders send frequent heartbeats. */
const EAGER_ONE_IN = 3;

/** The probability that some servers stay down during a heal phase. */
const LOSING_PPM = 500_000;

const MS = 1_000;

/** Length of a heal phase: more than 20 election timeouts (see liveness.ts). */
const HEAL_PHASE_US: Us = 5_700 * MS;

/** The environment of a walk. */
export interface WalkWorld {
  readonly config: SimulationConfig;
  /** Everything about a walk except the walker. */
  readonly plan: Omit<WalkPlan, 'walker'>;
}

/**
 * Generates the environment of a walk: the peers' settings, whether disks and services are
 * asynchronous, and whether a heal phase follows.
 */
export function drawWorld(givenSeed: SeedLike, peers: number): WalkWorld {
  const seed = seedOf(givenSeed, 'drawWorld');
  argumentsOf('drawWorld').integer('peers', peers, 1);
  const draw = new Sequence(seed, 'walk-world');
  const heals = draw.int(1, HEALS_ONE_IN) === 1;
  const events = heals ? draw.int(SHORTEST_WALK, WALK_EVENTS) : WALK_EVENTS;
  const healAtUs = (events + 1) * STEP_US;
  const eager = heals && draw.int(1, EAGER_ONE_IN) === 1;
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    healAtUs,
    durationUs: healAtUs + (heals ? HEAL_PHASE_US : 0),
    raft: {
      ...CALM_CONFIG.raft,
      electionTimeoutMinUs: 200 * MS,
      electionTimeoutMaxUs: 280 * MS,
      heartbeatUs: eager ? 70 * MS : 180 * MS,
      noopOnElection: draw.chance(500_000),
      maxEntriesPerMessage: draw.pick([1, 3, 16]),
      maxInflight: draw.pick([1, 2, 8]),
    },
    network: { ...CALM_CONFIG.network, latencyMinUs: MS / 2, latencyMaxUs: 2 * MS },
    disk: {
      writeMinUs: 100,
      writeMaxUs: 1 * MS,
      onCrash: draw.pick(['keep', 'lose', 'tear', 'tear']),
    },
    clients: { ...CALM_CONFIG.clients, count: 0 },
  };
  return {
    config: heals ? withLost(config, drawLost(seed, peers, LOSING_PPM)) : config,
    plan: {
      events,
      writesAtOnce: draw.chance(500_000),
      appliesAtOnce: draw.chance(600_000),
    },
  };
}

/** Combines an environment and a walker into a run. */
export function walkOf(world: WalkWorld, walker: WalkerPlan): GeneratedSchedule {
  argumentsOf('walkOf').object('world', world, 'config', 'plan').object('walker', walker, 'kind');
  const { config, plan } = world;
  const { events, writesAtOnce, appliesAtOnce } = plan;
  return { config, faults: [], walk: { events, writesAtOnce, appliesAtOnce, walker } };
}

/** Gives a walk a random length of up to `maxEvents`, followed by a heal phase. */
export function withHealPhase(
  { config, faults, walk }: GeneratedSchedule,
  seed: Seed,
  maxEvents: number,
): GeneratedSchedule {
  const events = new Sequence(seed, 'walk-length').int(maxEvents >> 3, maxEvents);
  const healAtUs = (events + 1) * STEP_US;
  const healing = { ...config, healAtUs, durationUs: healAtUs + HEAL_PHASE_US };
  const lost = drawLost(seed, config.peers, LOSING_PPM);
  return { config: withLost(healing, lost), faults, walk: { ...walk!, events } };
}
