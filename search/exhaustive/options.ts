/** The bounds and options of an exhaustive search. */
import { MAX_TIME_US, CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';

export interface SearchOptions {
  /** The maximum number of decisions in a path, at least 1. */
  readonly depth: number;
  /** The search stops after this many distinct states. */
  readonly maxStates: number;
  /** The maximum number of crashes in a path. A failed write counts as a crash. */
  readonly crashes: number;
  /** The maximum number of proposals in a path. */
  readonly proposals: number;
  /** The maximum number of election timeouts in a path. Other timers are unlimited. */
  readonly timeouts: number;
  /** Whether a message may be delivered more than once. Default: false. */
  readonly duplicates?: boolean | undefined;
  /** Whether services take snapshots. Default: false. */
  readonly snapshots?: boolean | undefined;
  /**
   * Whether a zero-delay timer fires before anything else, as it usually does in timed runs.
   * Default: true. If false, some failures have shorter paths, because a leader may never send a
   * proposed entry.
   */
  readonly promptAtOnce?: boolean | undefined;
  /**
   * Whether servers differ only in their ids. The search then tries only one order in which they
   * first act. Default: true if all are initially voters. Set it to false for a peer that compares
   * ids.
   */
  readonly interchangeable?: boolean | undefined;
}

/**
 * Returns the simplest configuration for a search. Disks and services finish immediately unless
 * `slow` is set. With `connected`, messages travel over connections. A reply may reach a server that
 * has restarted, unless the transport or the peer rules that out, as in the default scenario.
 */
export function plainConfig(
  peers: number,
  {
    slow = false,
    noop = true,
    connected = false,
  }: { readonly slow?: boolean; readonly noop?: boolean; readonly connected?: boolean } = {},
): SimulationConfig {
  const us = slow ? 1 : 0;
  return {
    ...CALM_CONFIG,
    peers,
    raft: { ...CALM_CONFIG.raft, noopOnElection: noop },
    network: {
      ...CALM_CONFIG.network,
      ...(connected ? { transport: 'connections' } : {}),
      latencyMinUs: 0,
      latencyMaxUs: 0,
    },
    disk: { writeMinUs: 0, writeMaxUs: us, onCrash: 'tear' },
    service: { applyMinUs: 0, applyMaxUs: us, snapshotEvery: 0 },
    clients: { ...CALM_CONFIG.clients, count: 0 },
    extras: ['late-replies'],
  };
}

/** Returns the same cluster configuration without any limit that would end the run. */
export function endless(config: SimulationConfig): SimulationConfig {
  const forEver = Number.MAX_SAFE_INTEGER;
  return {
    ...config,
    healAtUs: MAX_TIME_US,
    durationUs: MAX_TIME_US,
    service: { ...config.service, snapshotEvery: 0 },
    clients: { ...config.clients, count: 0 },
    clocks: { ...config.clocks, ratePpm: [] },
    adversaries: [],
    limits: { maxEvents: forEver, maxEventsPerInstant: forEver },
    lostForGood: undefined,
  };
}
