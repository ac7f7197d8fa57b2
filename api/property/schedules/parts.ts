/**
 * Converts between a schedule and parts that shrink independently. That works because any
 * combination of parts assembles into a valid schedule.
 */
import type { PeerId, Us } from '../../../contract/peer.ts';
import type {
  AdversaryConfig,
  ClientConfig,
  ClockConfig,
  DiskConfig,
  LimitConfig,
  NetworkConfig,
  RaftConfig,
  ServiceConfig,
} from '../../../sim/schedule/config.ts';
import type { Seed } from '../../../sim/random/choose.ts';
import type { Fault } from '../../../sim/schedule/fault.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { cutFromLinks, cutLinks, cutShape, type Cut } from './cut.ts';

type LinkFault = Extract<Fault, { readonly links: unknown }>;

/** A fault. Partitions and clogs are described by a cut instead of by links. */
export type FaultPart =
  | Exclude<Fault, LinkFault>
  | (Omit<LinkFault, 'shape' | 'links'> & { readonly cut: Cut });

/** The behaviour of the network, the disks and the clocks throughout a run. */
export interface Conditions {
  readonly network: NetworkConfig;
  readonly disk: DiskConfig;
  readonly service: ServiceConfig;
  readonly clocks: ClockConfig;
}

export interface Parts {
  /** In any order. Faults that start after the chaos phase or affect no server are dropped. */
  readonly faults: readonly FaultPart[];
  /** If several have the same name, the first counts. */
  readonly adversaries: readonly AdversaryConfig[];
  readonly conditions: Conditions;
  readonly peers: number;
  readonly clients: ClientConfig;
  readonly raft: RaftConfig;
  /** Length of the chaos phase. */
  readonly chaosUs: Us;
  /** Length of the heal phase; 0 for none. */
  readonly healUs: Us;
  readonly limits: LimitConfig;
  readonly seed: Seed;
  readonly scenario: string;
}

/** Builds the schedule: plain data, valid as a schedule file. */
export function assemble(parts: Parts): Schedule {
  const { scenario, seed, peers, chaosUs, healUs, raft, conditions, clients, limits } = parts;
  const { network, disk, service, clocks } = conditions;
  const names = new Set<string>();
  return {
    scenario,
    seed,
    config: {
      peers,
      durationUs: chaosUs + healUs,
      healAtUs: chaosUs,
      raft,
      network,
      disk,
      service,
      clients,
      clocks: { ...clocks, ratePpm: clocks.ratePpm.slice(0, peers) },
      adversaries: parts.adversaries.filter(({ name }) => names.size !== names.add(name).size),
      limits,
    },
    faults: parts.faults
      .filter(({ atUs }) => atUs < chaosUs)
      .flatMap((part) => toFaults(part, peers))
      .sort((a, b) => a.atUs - b.atUs),
  };
}

/** Splits a schedule into parts. Throws Error for a schedule of decisions, which has none. */
export function disassemble(schedule: Schedule): Parts {
  const { config, seed, scenario } = schedule;
  if (schedule.decisions !== undefined) throw new Error('disassemble: a schedule of decisions');
  const { network, disk, service, clocks, adversaries, peers, clients, raft, limits } = config;
  const chaosUs = Math.min(config.healAtUs, config.durationUs);
  return {
    faults: schedule.faults.map((fault) => toFaultPart(fault, peers)),
    adversaries,
    conditions: { network, disk, service, clocks },
    peers,
    clients,
    raft,
    chaosUs,
    healUs: config.durationUs - chaosUs,
    limits,
    seed,
    scenario,
  };
}

/** Returns an empty list if the fault affects no server. */
function toFaults(part: FaultPart, peers: number): Fault[] {
  if (part.kind === 'reconfigure') return fewer(part, peers);
  if (!('cut' in part)) return [{ ...part, node: wrapServerId(part.node, peers) }];
  const { kind, atUs, forUs, cut } = part;
  const links = cutLinks(cut, peers);
  return links.length === 0 ? [] : [{ kind, atUs, forUs, shape: cutShape(cut, peers), links }];
}

/** Removes the servers beyond `peers` from a configuration. One voter must remain. */
function fewer(fault: Extract<Fault, { readonly kind: 'reconfigure' }>, peers: number): Fault[] {
  const voters = fault.voters.filter((id) => id <= peers);
  const learners = fault.learners.filter((id) => id <= peers);
  return voters.length === 0 ? [] : [{ ...fault, voters, learners }];
}

export function toFaultPart(fault: Fault, peers: number): FaultPart {
  if (!('links' in fault)) return fault;
  const { kind, atUs, forUs, links } = fault;
  return { kind, atUs, forUs, cut: cutFromLinks(links, peers) };
}

/** Moves a fault from a removed server to a remaining one, where it may have the same effect. */
function wrapServerId(node: PeerId, peers: number): PeerId {
  return ((node - 1) % peers) + 1;
}
