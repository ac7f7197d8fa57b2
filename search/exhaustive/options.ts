/** The bounds and options of an exhaustive search. */
import { MAX_TIME_US } from '../../sim/schedule/time.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Invariant } from '../../sim/check/invariant.ts';

export interface SearchOptions {
  /** The most decisions in a path; at least 1. */
  readonly depth: number;
  /** The search stops after this many distinct states. */
  readonly maxStates: number;
  /** The most of each in a path. Where a disk refuses a write, that counts as a crash. */
  readonly crashes: number;
  readonly proposals: number;
  /** The most election timeouts in a path; other timers are unlimited. */
  readonly timeouts: number;
  /** Whether a message may arrive more than once. Default: no. */
  readonly duplicates?: boolean | undefined;
  /** Whether services capture snapshots. Default: no. */
  readonly snapshots?: boolean | undefined;
  /**
   * Whether a timer without a delay fires before anything else happens, as it mostly does by the clock. Default: yes. If
   * not, some failures have shorter paths: a leader may never send what it was asked for.
   */
  readonly promptAtOnce?: boolean | undefined;
  /**
   * Whether servers differ only in their numbers. The search then tries one order in which they first act, instead of all.
   * Default: yes, if all of them vote at first. Set it to false for a peer that compares server numbers.
   */
  readonly interchangeable?: boolean | undefined;
  /** The properties to check; those that the configuration asks for unless told otherwise. */
  readonly invariants?: readonly Invariant[] | undefined;
}

/**
 * The simplest cluster for a search: disks and services finish at once, unless they are `slow`. `connected`: connections carry
 * the messages.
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
  };
}

/** The same cluster, in a run that never ends by itself. */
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
