/** The empty schedule, towards which all others shrink. */
import {
  CALM_CONFIG,
  DEFAULT_LIMITS,
  type ClientConfig,
  type LimitConfig,
} from '../../../sim/schedule/config.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import {
  simplestRaft,
  resolveOptions,
  type ResolvedOptions,
  type ScheduleOptions,
} from './options.ts';
import { assemble, type Conditions, type Parts } from './parts.ts';
import { argumentsOf } from '../../../lib/arguments.ts';

/** Twenty of the longest generated election timeouts, as the liveness check requires. */
const HEAL_US = 10_000_000;

/** Far above any ordinary run. It stops a peer that floods the network within a second or two. */
export const GENERATED_LIMITS: LimitConfig = { ...DEFAULT_LIMITS, maxEvents: 1_000_000 };

/** Constant delays, no losses and no reordering. */
export const SIMPLEST_CONDITIONS: Conditions = {
  network: {
    latencyMinUs: 1_000,
    latencyMaxUs: 1_000,
    lossPpm: 0,
    duplicatePpm: 0,
    stragglerPpm: 0,
    stragglerMaxUs: 0,
    fifo: true,
  },
  disk: { writeMinUs: 200, writeMaxUs: 200, onCrash: 'keep' },
  service: { applyMinUs: 10, applyMaxUs: 10, snapshotEvery: 0 },
  clocks: { ratePpm: [] },
};

export function simplestClients({ clients }: ResolvedOptions): ClientConfig {
  return { ...CALM_CONFIG.clients, count: clients.min };
}

/** The parts of the empty schedule. */
export function simplestParts(options: ResolvedOptions): Parts {
  return {
    faults: [],
    adversaries: [],
    conditions: SIMPLEST_CONDITIONS,
    peers: options.peers.min,
    clients: simplestClients(options),
    raft: simplestRaft(options),
    chaosUs: options.durationUs.min,
    healUs: options.heal ? HEAL_US : 0,
    limits: GENERATED_LIMITS,
    seed: { high: 0, low: 0 },
    scenario: 'property',
  };
}

/**
 * The schedule with the fewest servers and clients that `options` allow, no faults, no adversaries,
 * constant latencies, the shortest duration and seed 0. {@link schedules} shrinks to it if every
 * run fails, and it is a base for writing your own. Throws RangeError for invalid options.
 */
export function emptySchedule(options: ScheduleOptions = {}): Schedule {
  argumentsOf('emptySchedule').object('options', options);
  return assemble(simplestParts(resolveOptions(options)));
}
