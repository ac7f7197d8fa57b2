/** Builds the walks from which the adaptive generator draws. */
import type { OptionSpec, OptionValues } from '../../contract/index.ts';
import type { Peer } from '../../contract/peer.ts';
import { traffic, type TrafficPlan } from '../../search/strategies/traffic.ts';
import type { Direction } from '../../search/strategies/traffic/director.ts';
import { withHealPhase } from '../../search/strategies/world.ts';
import { adaptToPeer, mayBeginSmall, withMembersOf } from '../../sim/faults/adapt-to-peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { hasBriefRecovery } from '../../sim/recovery/recovery.ts';
import { serverIds, withBootstrap } from '../../sim/schedule/bootstrap.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';
import { STEP_US } from '../../sim/world/scheduler.ts';
import { onConnections } from '../recipes/connections.ts';
import { hasAddition } from './mix.ts';

/** A peer that reads a clock cannot run in a walk. */
export function mayWalk({ needs }: Peer): boolean {
  return needs?.includes('clock') !== true;
}

// --- Random runs ---

/** Adapts a random walk or a timed run to the peer, and chooses how it recovers. */
export function drawRandom(peer: Peer, seed: Seed, plain: GeneratedSchedule): GeneratedSchedule {
  const adapted = adaptToPeer(peer, seed, plain);
  const isShort = peer.adapterTraits?.isBlocking === true && plain.walk?.walker.kind !== 'traffic';
  const drawn = isShort ? lengthened(adapted) : adapted;
  const { config } = drawn;
  const heals = config.healAtUs < config.durationUs;
  const { stableLeader = false, inputs = [] } = peer;
  if (heals && stableLeader !== false && config.peers > 2 && hasAddition(seed, 'partial heal'))
    return { ...drawn, config: withPartialHeal(config, stableLeader) };
  const snapshotEvery = new Sequence(seed, 'service').pick([0, 0, 3]);
  const service = { ...config.service, ...(drawn.walk && { snapshotEvery }) };
  const recovering = { ...drawn, config: { ...config, recovery: 'thorough' as const, service } };
  const run = heals ? withIdleStart(recovering, seed) : drawn;
  const isConnected = inputs.includes('sendFailed') && hasAddition(seed, 'connections');
  return isConnected ? onConnections(run) : run;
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

/** Half of the thorough recoveries begin without clients. */
function withIdleStart(run: GeneratedSchedule, seed: Seed): GeneratedSchedule {
  const idle = new Sequence(seed, 'idle').pick([null, null, 'plain', 'compacted'] as const);
  return idle === null ? run : { ...run, config: { ...run.config, idle } };
}

/** The values of an option that a campaign tries, and under which the peer promises progress without faults. */
export function calmValues(spec: OptionSpec): readonly OptionValues[string][] {
  const { tries = [spec.default], withoutFaults = tries } = spec;
  return tries.filter((value) => withoutFaults.includes(value));
}

const BEFORE_CALM: readonly Direction[] = [
  { scripts: [] },
  { scripts: ['comeback', 'absence'], maxPause: 600 },
];

/**
 * Returns a run that ends with a calm period. Half of them have a walk before it, which may leave stale
 * state behind. The others begin with few members, and so have servers to add.
 */
export function drawCalm(peer: Peer, seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'calm');
  const hasPast = draw.chance(500_000) && mayWalk(peer);
  const drawn = adaptToPeer(peer, seed, withHealPhase(traffic.draw(seed, peers), seed, 300));
  const { config } = drawn;
  const options = { ...config.options };
  for (const [name, spec] of Object.entries(peer.options ?? {})) {
    const allowed = calmValues(spec);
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
  if (hasPast)
    return withDirection(
      { ...drawn, config: calm },
      peers < 3 ? BEFORE_CALM[0]! : draw.pick(BEFORE_CALM),
    );
  const size = peer.inputs?.includes('reconfigure') ? draw.pick([1, draw.int(1, peers)]) : peers;
  const least = Math.min(peer.minVoters ?? 1, peers);
  const fresh = withBootstrap(calm, { voters: serverIds(Math.max(size, least)), learners: [] });
  const durationUs = STEP_US + config.durationUs - config.healAtUs;
  return { config: { ...fresh, healAtUs: STEP_US, durationUs }, faults: [] };
}

/** Returns a traffic walk that follows the scripts of `direction` for a part of its events. */
export function drawTraffic(
  peer: Peer,
  seed: Seed,
  peers: number,
  direction: Direction = { scripts: [] },
): GeneratedSchedule {
  const run = drawRandom(peer, seed, traffic.draw(seed, peers));
  // Scripts need servers that can replace a leader, and messages that can overtake each other.
  if (peers < 3 || run.config.network.transport === 'connections')
    return withDirection(run, { scripts: [] });
  // A failed write would end this long script early.
  if (direction.hasStraggler)
    return withDirection({ ...run, walk: { ...run.walk!, refusedWritePpm: 0 } }, direction);
  const isGradual = direction.scripts.length > 0 && hasAddition(seed, 'gradual script');
  const directed = withDirection(isGradual ? gradual(run, direction) : run, direction);
  return missesChanges(peer, seed, run.config) ? withMissedChanges(directed, direction) : directed;
}

/** A missed promotion matters only if a voter fails, and a missed removal only if the leaders must last. */
function missesChanges({ inputs = [] }: Peer, seed: Seed, config: SimulationConfig): boolean {
  if (!inputs.includes('reconfigure')) return false;
  return config.lostForGood === undefined
    ? !hasBriefRecovery(seed) && hasAddition(seed, 'missed removal')
    : hasAddition(seed, 'missed promotion');
}

/** The most events of the script of missed changes. */
const CLOSING_EVENTS = 600;

/** Ends a walk with that script. Its events are extra, so it displaces none of the random ones. */
function withMissedChanges(run: GeneratedSchedule, direction: Direction): GeneratedSchedule {
  const { events } = run.walk!;
  const walk = { ...run.walk!, events: events + CLOSING_EVENTS };
  return withDirection({ ...run, walk }, { ...direction, changesAfter: events });
}

/** Gives a script more states between its steps: a slow service and torn writes, or single entries. */
function gradual(run: GeneratedSchedule, { scripts }: Direction): GeneratedSchedule {
  const { config, walk } = run;
  if (!scripts.includes('absence'))
    return { ...run, config: { ...config, raft: { ...config.raft, maxEntriesPerMessage: 1 } } };
  const slow = { ...walk!, appliesAtOnce: false };
  if (config.disk.onCrash === 'keep') return { ...run, walk: slow };
  const disk = { ...config.disk, onCrash: 'tear' as const };
  return { ...run, config: { ...config, disk }, walk: { ...slow, writesAtOnce: false } };
}

export function withDirection(run: GeneratedSchedule, direction: Direction): GeneratedSchedule {
  const walker: TrafficPlan = { ...(run.walk!.walker as TrafficPlan), direction };
  return { ...run, walk: { ...run.walk!, walker } };
}

// --- Walks that exist for one script ---

/** Returns a walk of up to `maxEvents` events, in which one script of `direction` follows another. */
export function drawScripted(
  peer: Peer,
  seed: Seed,
  peers: number,
  direction: Direction,
  maxEvents: number,
): GeneratedSchedule {
  const run = adaptToPeer(peer, seed, withHealPhase(traffic.draw(seed, peers), seed, maxEvents));
  // Every server must be a voter, and a failed write would end the script early.
  const config = withAllVoters(run.config);
  const walk = { ...run.walk!, refusedWritePpm: 0 };
  return withDirection({ ...run, config, walk }, direction);
}

/** Makes every server a voter that returns after a crash, and the recovery a thorough one. */
function withAllVoters(config: SimulationConfig): SimulationConfig {
  return { ...withBootstrap(withLost(config, []), undefined), recovery: 'thorough' };
}

/** The first voter fails permanently. In a cluster of even size, the last server is a learner if it can be. */
export function withLostVoter(peer: Peer, run: GeneratedSchedule): GeneratedSchedule {
  const { peers } = run.config;
  const hasLearner = peers % 2 === 0 && mayBeginSmall(peer) && peer.learners !== false;
  const members = { voters: serverIds(peers - 1), learners: [peers] };
  const config = hasLearner ? withMembersOf(peer, run.config, members) : run.config;
  return { ...run, config: withLost(config, [1]) };
}

// --- Long logs ---

/** A longer log gets no heal phase, because the slowest correct Raft would need too long. */
const MAX_HEALED_COMMANDS = 2_200;

/** Whether a long log may have a heal phase, which is too long to run to its end. */
export function mayHealLongLog(peer: Peer, seed: Seed): boolean {
  // A known livelock of an application's library would fill so long a phase with millions of events.
  return peer.adapterTraits?.countedDefects === undefined && hasBriefRecovery(seed);
}

/** One server misses the commands of `direction`, so the others must be a quorum. */
export function drawLongLog(
  peer: Peer,
  seed: Seed,
  peers: number,
  direction: Direction & { readonly commands: number },
): GeneratedSchedule {
  const { commands } = direction;
  const run = adaptToPeer(peer, seed, traffic.draw(seed, peers));
  const { healAtUs, durationUs, raft } = run.config;
  // A correct leader may search for the end of a log, and then extend it, by one entry per heartbeat.
  const slowestUs = durationUs - healAtUs + 2 * commands * raft.heartbeatUs;
  const heals = commands <= MAX_HEALED_COMMANDS && mayHealLongLog(peer, seed);
  const maxEntriesPerMessage = new Sequence(seed, 'long log').pick([64, 256, 1_024]);
  const config = {
    ...withAllVoters(run.config),
    durationUs: healAtUs + (heals ? slowestUs : 0),
    raft: { ...raft, maxEntriesPerMessage },
  };
  const walk = { ...run.walk!, writesAtOnce: true, appliesAtOnce: true, refusedWritePpm: 0 };
  return withIdleStart(withDirection({ ...run, config, walk }, direction), seed);
}
