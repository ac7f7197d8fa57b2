/** The options of `schedules`: their defaults and their validation. */
import type { Us } from '../../../contract/peer.ts';
import { CALM_CONFIG, MAX_TIME_US, type RaftConfig } from '../../../sim/schedule/config.ts';
import { argumentsOf } from '../../../lib/arguments.ts';
import { describeValue } from '../../../lib/errors.ts';
import type { FaultKind } from '../../../sim/schedule/fault.ts';
import { EVERYTHING } from '../../../sim/faults/swarm.ts';
import { MAX_PEERS } from '../../../sim/schedule/file/fields.ts';

/** A range of integers, both ends included. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

/** Which schedules to generate. */
export interface ScheduleOptions {
  /**
   * Servers, 1..15. Most runs have three or more if the range allows it; shrinking goes down to
   * `min`. Default: 1..5.
   */
  readonly peers?: Partial<Range>;
  /** Clients that propose commands, 0..100. Default: 0..12. */
  readonly clients?: Partial<Range>;
  /**
   * Length of the chaos phase in virtual microseconds, at least 1. Runs are generated with `max`;
   * shrinking goes down to `min`. Default: 1..10 seconds.
   */
  readonly durationUs?: Partial<Range>;
  /**
   * Whether a heal phase of 10 virtual seconds follows, in which there are no faults and the
   * cluster must recover. Without it, liveness is not checked. Default: true.
   */
  readonly heal?: boolean;
  /**
   * The kinds of fault to generate. Default: all but `disk-error`, `transfer` and `reconfigure`,
   * which only some peers handle.
   */
  readonly faults?: readonly FaultKind[];
  /** The maximum number of faults in a run, 0..1000. Default: 16. */
  readonly maxFaults?: number;
  /** Whether messages may be lost, duplicated and delayed. Default: true. */
  readonly lossyNetwork?: boolean;
  /** Whether crashes may lose and tear unfinished writes. Default: true. */
  readonly lossyDisk?: boolean;
  /**
   * Whether adversaries may observe the run and inject faults at critical moments. Default: true.
   */
  readonly adversaries?: boolean;
  /** Whether services may take snapshots, so that logs are compacted. Default: true. */
  readonly snapshots?: boolean;
  /** Fixed values for the peers' configuration. Giving one election timeout fixes both. */
  readonly raft?: Partial<RaftConfig>;
}

/** The options with their defaults filled in. */
export interface ResolvedOptions extends Required<
  Omit<ScheduleOptions, 'peers' | 'clients' | 'durationUs'>
> {
  readonly peers: Range;
  readonly clients: Range;
  readonly durationUs: Range;
}

const SECOND: Us = 1_000_000;
const MAX_CLIENTS = 100;
const MAX_GENERATED_FAULTS = 1_000;

const DEFAULTS: ResolvedOptions = {
  peers: { min: 1, max: 5 },
  clients: { min: 0, max: 12 },
  durationUs: { min: SECOND, max: 10 * SECOND },
  heal: true,
  faults: EVERYTHING.faults,
  maxFaults: 16,
  lossyNetwork: true,
  lossyDisk: true,
  adversaries: true,
  snapshots: true,
  raft: {},
};

/** Throws RangeError, naming the option, its value and the valid values, or E_USAGE for a misspelt name. */
export function resolveOptions(options: ScheduleOptions): ResolvedOptions {
  argumentsOf('schedules').known(options, DEFAULTS);
  const filled: ResolvedOptions = {
    ...DEFAULTS,
    ...withoutUndefined(options),
    peers: resolveRange('peers', options.peers, DEFAULTS.peers, { min: 1, max: MAX_PEERS }),
    clients: resolveRange('clients', options.clients, DEFAULTS.clients, {
      min: 0,
      max: MAX_CLIENTS,
    }),
    durationUs: resolveRange('durationUs', options.durationUs, DEFAULTS.durationUs, {
      min: 1,
      // Leave time for the heal phase and for events that outlast it.
      max: Math.floor(MAX_TIME_US / 2),
    }),
  };
  for (const name of ['heal', 'lossyNetwork', 'lossyDisk', 'adversaries', 'snapshots'] as const) {
    if (typeof filled[name] !== 'boolean') fail(name, filled[name], 'true or false');
  }
  checkInteger('maxFaults', filled.maxFaults, { min: 0, max: MAX_GENERATED_FAULTS });
  checkFaults(filled.faults);
  checkRaft(filled.raft);
  return filled;
}

/** The configured values, with those of CALM_CONFIG for the rest. */
export function simplestRaft({ raft }: ResolvedOptions): RaftConfig {
  return { ...CALM_CONFIG.raft, ...raft };
}

function resolveRange(name: string, given: unknown, usual: Range, allowed: Range): Range {
  if (given === undefined) return usual;
  if (typeof given !== 'object' || given === null) fail(name, given, 'an object { min, max }');
  argumentsOf('schedules').known(given, usual, name);
  const { min, max } = given as Partial<Range>;
  if (min !== undefined) checkInteger(`${name}.min`, min, allowed);
  if (max !== undefined) checkInteger(`${name}.max`, max, { ...allowed, min: min ?? allowed.min });
  // A default bound moves if it would cross the given one.
  return {
    min: min ?? Math.min(usual.min, max ?? usual.min),
    max: max ?? Math.max(usual.max, min ?? usual.max),
  };
}

const KINDS: readonly FaultKind[] = [...EVERYTHING.faults, 'disk-error', 'transfer', 'reconfigure'];

function checkFaults(kinds: unknown): void {
  if (!Array.isArray(kinds)) fail('faults', kinds, 'a list of kinds of fault');
  kinds.forEach((kind: unknown, i) => {
    if (KINDS.some((known) => known === kind)) return;
    fail(`faults[${i}]`, kind, `one of ${KINDS.join(', ')}`);
  });
}

function checkRaft(raft: unknown): void {
  if (typeof raft !== 'object' || raft === null) fail('raft', raft, 'an object');
  argumentsOf('schedules').known(raft, CALM_CONFIG.raft, 'raft');
  const config: Readonly<Record<string, unknown>> = { ...CALM_CONFIG.raft, ...raft };
  for (const [name, value] of Object.entries(config)) {
    const path = `raft.${name}`;
    if (name === 'noopOnElection') {
      if (typeof value !== 'boolean') fail(path, value, 'true or false');
    } else {
      checkInteger(path, value, { min: 1, max: name.endsWith('Us') ? MAX_TIME_US : 1_000_000 });
    }
  }
  const { electionTimeoutMinUs: min, electionTimeoutMaxUs: max } = config as unknown as RaftConfig;
  if (min > max) fail('raft.electionTimeoutMaxUs', max, `${min} or more, as electionTimeoutMinUs`);
}

function checkInteger(name: string, value: unknown, { min, max }: Range): void {
  if (Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max) return;
  fail(name, value, `an integer from ${min} to ${max}`);
}

function fail(name: string, value: unknown, expected: string): never {
  throw new RangeError(`schedules: ${name} is ${describeValue(value)}, expected ${expected}`);
}

function withoutUndefined(options: ScheduleOptions): ScheduleOptions {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}
