/**
 * Adds to a generated schedule what only some peers support: peer options, failing writes,
 * leadership transfers and membership changes. These come from separate random streams, so the rest
 * of the schedule does not change.
 */
import type {
  DesignChoice,
  OptionalInput,
  OptionSpecs,
  OptionValues,
  Peer,
} from '../../contract/index.ts';
import { Sequence, seedOf, type Seed, type SeedLike } from '../random/choose.ts';
import type { AdversaryConfig, Bootstrap, SimulationConfig } from '../schedule/config.ts';
import type { FaultKind } from '../schedule/fault.ts';
import { lostProblem, withLost } from '../schedule/lost-for-good.ts';
import type { GeneratedSchedule } from '../schedule/schedule.ts';
import { withDiskFaults } from '../schedule/disk-faults.ts';
import { drawMembers, drawTimeline } from './swarm.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** The members in which a peer declares what it supports. */
interface PeerCapabilities {
  readonly inputs?: readonly OptionalInput[];
  readonly options?: OptionSpecs;
  readonly design?: readonly DesignChoice[] | undefined;
  readonly minVoters?: number | undefined;
  /** @internal */
  readonly adapterTraits?: Peer['adapterTraits'];
}

/** The rates at which a walk tries to fail a write, per million events: off, weak or strong. */
const WALK_PPM = [0, 0, 0, 30_000, 30_000, 150_000] as const;

/** The faults that need an optional input, each with that input. */
const KINDS: readonly (readonly [OptionalInput, FaultKind])[] = [
  ['writeFailed', 'disk-error'],
  ['transfer', 'transfer'],
  ['reconfigure', 'reconfigure'],
];

/**
 * Returns the schedule, timed or a walk, with the options and optional inputs of `peer` added.
 * In a walk, operator requests are as frequent as client reads.
 *
 * @example
 * const generated = adaptToPeer(mine, seed, drawSwarm(seed, 5, EVERYTHING));
 * runSchedule(mine, { scenario: 'mine', seed, ...generated });
 */
export function adaptToPeer(
  peer: PeerCapabilities,
  givenSeed: SeedLike,
  drawn: GeneratedSchedule,
): GeneratedSchedule {
  const seed = seedOf(givenSeed, 'adaptToPeer');
  argumentsOf('adaptToPeer').object('peer', peer).object('drawn', drawn, 'config');
  const { adapterTraits } = peer;
  const adapted = withInputs(peer, seed, drawn);
  return adapterTraits?.diskFaults ? withDiskFaults(adapterTraits, seed, adapted) : adapted;
}

function withInputs(
  peer: PeerCapabilities,
  seed: Seed,
  drawn: GeneratedSchedule,
): GeneratedSchedule {
  const { inputs = [], options } = peer;
  if (inputs.length === 0 && options === undefined) return drawn;
  const config = adaptConfig(peer, seed, drawn.config);
  const { faults, walk } = drawn;
  if (walk !== undefined) {
    if (!inputs.includes('writeFailed')) return { ...drawn, config };
    const refusedWritePpm = new Sequence(seed, 'refused writes').pick(WALK_PPM);
    return { ...drawn, config, walk: { ...walk, refusedWritePpm } };
  }
  const kinds = KINDS.filter(([input]) => inputs.includes(input)).map(([, kind]) => kind);
  const more = drawTimeline(seed, config, { faults: kinds });
  const adversaries = inputs.includes('reconfigure') ? drawMidChange(seed) : [];
  return {
    ...drawn,
    config: { ...config, adversaries: [...config.adversaries, ...adversaries] },
    faults: [...faults, ...more].sort((a, b) => a.atUs - b.atUs),
  };
}

/** In a third of the runs, this adds an adversary that strikes during membership changes. */
function drawMidChange(seed: Seed): AdversaryConfig[] {
  const draw = new Sequence(seed, 'mid-change');
  if (!draw.chance(333_333)) return [];
  const name = draw.pick(['isolate-mid-change', 'crash-mid-change'] as const);
  return [{ name, chancePpm: draw.pick([50_000, 300_000]), forUs: draw.int(50_000, 1_500_000) }];
}

function adaptConfig(
  peer: PeerCapabilities,
  seed: Seed,
  config: SimulationConfig,
): SimulationConfig {
  const { options, design, minVoters = 1, adapterTraits } = peer;
  const leavePpm = new Sequence(seed, 'leaving clients').pick([undefined, undefined, 300_000]);
  const clients = { ...config.clients, leavePpm };
  const tuned = {
    ...config,
    clients,
    ...(design?.includes('unique-ids') === true && { uniqueIds: true as const }),
    ...(options && { options: { ...drawOptions({ options }, seed), ...config.options } }),
  };
  const hasTooFew = (config.bootstrap?.voters.length ?? minVoters) < minVoters;
  if (adapterTraits?.initialMembers === 'everyone' || hasTooFew)
    return { ...tuned, bootstrap: undefined };
  if (!mayBeginSmall(peer) || config.bootstrap !== undefined) return tuned;
  const draw = new Sequence(seed, 'bootstrap');
  return draw.chance(333_333) ? withMembersOf(peer, tuned, drawMembers(draw, config.peers)) : tuned;
}

/** Whether a cluster of this peer can begin with fewer members than it has servers. @internal */
export function mayBeginSmall({ inputs = [], adapterTraits }: PeerCapabilities): boolean {
  return inputs.includes('reconfigure') && adapterTraits?.initialMembers !== 'everyone';
}

/** Gives a run an initial membership, as far as a peer that {@link mayBeginSmall} supports it. @internal */
export function withMembersOf(
  { minVoters = 1, adapterTraits }: PeerCapabilities,
  config: SimulationConfig,
  { voters, learners }: Bootstrap,
): SimulationConfig {
  if (voters.length < minVoters) return config;
  const bootstrap = {
    voters,
    learners: adapterTraits?.initialMembers === 'voters' ? [] : learners,
  };
  const smaller = { ...config, bootstrap };
  return lostProblem(smaller) === null ? smaller : withLost(smaller, []);
}

/**
 * Draws options for a campaign. Each draw depends on the option's name, so adding an option changes
 * no other.
 */
export function drawOptions(peer: { readonly options?: OptionSpecs }, seed: Seed): OptionValues {
  const { options = {} } = peer;
  return Object.fromEntries(
    Object.entries(options).map(([option, { default: plain, tries = [plain] }]) => [
      option,
      new Sequence(seed, `option ${option}`).pick(tries),
    ]),
  );
}
