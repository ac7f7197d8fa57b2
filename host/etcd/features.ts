/** The ways to configure and drive etcd/raft, and how often a campaign tries each. */
import type { OptionSpecs, OptionValue } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** Each seed of a campaign draws its own values. Sizes are in bytes. */
export interface EtcdFeatures {
  /** `Config.PreVote`. */
  readonly preVote: boolean;
  /** `Config.CheckQuorum`. */
  readonly checkQuorum: boolean;
  /** `ReadOnlyLeaseBased` instead of `ReadOnlySafe`. It implies `checkQuorum`. */
  readonly leaseReads: boolean;
  /** The opposite of `Config.DisableProposalForwarding`. */
  readonly forwardProposals: boolean;
  /** Whether a leader sends entries while it writes them. */
  readonly parallelAppend: boolean;
  /** Whether the library leaves a joint configuration, instead of the application. */
  readonly autoLeave: boolean;
  /** The number of entries that stay in memory although a snapshot covers them; 0 or more. */
  readonly trailingEntries: number;
  /** `Config.MaxCommittedSizePerReady`; 0 for the library's default. */
  readonly maxCommittedSizePerReady?: number;
  /** `Config.MaxUncommittedEntriesSize`; 0 for no limit. */
  readonly maxUncommittedEntriesSize?: number;
  /** `Config.MaxInflightBytes`, raised to `MaxSizePerMsg`; 0 for no limit. Since 3.6. */
  readonly maxInflightBytes?: number;
  /** `Config.AsyncStorageWrites`. Since 3.6. */
  readonly asyncStorageWrites?: boolean;
  /** `Config.StepDownOnRemoval`. Since 3.6. */
  readonly stepDownOnRemoval?: boolean;
  /** The opposite of `Config.DisableConfChangeValidation`, which exists since 3.6. */
  readonly validateChanges?: boolean;
  /**
   * How a Ready is stored.
   *
   * - `term-first`: term and vote, entries, commit index. A change of only that index is not stored.
   * - `entries-first`: entries, then the HardState, as in the library's README.
   * - `must-sync`: the same, but a HardState that need not be synced is lost in a crash.
   */
  readonly writes?: 'term-first' | 'entries-first' | 'must-sync';
  /** Whether vote requests wait for their write under `asyncStorageWrites`. */
  readonly holdVoteRequests?: boolean;
  /** Whether stored entries are applied while the rest of their Ready is being written. */
  readonly applyDuringWrite?: boolean;
  /** Whether `Advance`, or the response of the apply thread, waits for the state machine. */
  readonly awaitService?: boolean;
  /** `Config.Applied` at a restart: 0, the index of the snapshot, or the stored commit index. */
  readonly appliedAtRestart?: 'zero' | 'snapshot' | 'commit';
  /** Whether `ReportSnapshot` follows a snapshot after an election timeout, instead of a tick. */
  readonly slowSnapshots?: boolean;
  /** Whether the application calls `Campaign` and `ForgetLeader`. */
  readonly campaigns?: boolean;
  /** Whether it also proposes `ConfChange`, joint changes of one server and empty changes. */
  readonly variedChanges?: boolean;
  /** Whether its state machine rejects some configuration changes. */
  readonly rejectChanges?: boolean;
  /** Whether the retry of a read repeats its context. Before 3.7, the library forbids that. */
  readonly reuseReadContexts?: boolean;
  /** Whether `parallelAppend` may send a commit index that is not stored. The library forbids that. */
  readonly sendUnsavedCommit?: boolean;
}

const BOTH = [false, true];

/** A list in which `rare` has one of `count` places. */
function oneIn<T>(count: number, rare: T, ...usual: T[]): T[] {
  return [rare, ...Array.from({ length: count - 1 }, (_, at) => usual[at % usual.length]!)];
}

const UNLIMITED = 2 ** 32 - 1;

/**
 * A schedule that does not name a feature gets its default, so the default of a new feature must be
 * what the adapter did before. A value that ends most of its runs in a known bug is drawn rarely.
 */
export const FEATURES = {
  preVote: { default: true, tries: BOTH },
  checkQuorum: { default: true, tries: BOTH },
  leaseReads: { default: false },
  forwardProposals: { default: true, tries: BOTH },
  parallelAppend: { default: true, tries: BOTH },
  autoLeave: { default: false, tries: BOTH },
  trailingEntries: { default: 0, tries: [0, 2] },
  maxCommittedSizePerReady: { default: UNLIMITED, tries: oneIn(16, 0, UNLIMITED, 1, 40) },
  maxUncommittedEntriesSize: { default: 0, tries: [0, 0, 0, 1, 16, 64] },
  maxInflightBytes: { default: 0, tries: [0, 0, 1, 64] },
  asyncStorageWrites: { default: false, tries: [false, false, false, true, true] },
  stepDownOnRemoval: { default: false, tries: BOTH },
  validateChanges: { default: true, tries: oneIn(6, false, true) },
  writes: { default: 'term-first', tries: ['term-first', 'entries-first', 'must-sync'] },
  holdVoteRequests: { default: true, tries: oneIn(16, false, true) },
  applyDuringWrite: { default: false, tries: BOTH },
  awaitService: { default: false, tries: oneIn(3, true, false) },
  appliedAtRestart: { default: 'snapshot', tries: ['zero', 'snapshot', 'commit'] },
  slowSnapshots: { default: true, tries: BOTH },
  campaigns: { default: false, tries: oneIn(3, true, false), withoutFaults: [false] },
  variedChanges: { default: false, tries: BOTH },
  rejectChanges: { default: false, tries: oneIn(4, true, false), withoutFaults: [false] },
  reuseReadContexts: { default: true, tries: oneIn(4, true, false) },
  sendUnsavedCommit: { default: true, tries: [false] },
} as const satisfies Record<keyof EtcdFeatures, OptionSpecs[string]>;

type Feature = keyof typeof FEATURES;

const SINCE_36: readonly Feature[] = [
  'maxInflightBytes',
  'asyncStorageWrites',
  'stepDownOnRemoval',
  'validateChanges',
  'holdVoteRequests',
];

/**
 * Returns the peer's options. All versions have the same ones, so that they can replay each other's
 * schedules. Throws RaftSimError E_USAGE if `fixed` needs 3.6 and the library's `minor`
 * version is lower.
 */
export function optionsFor(fixed: Partial<EtcdFeatures>, minor: number): OptionSpecs {
  const check = argumentsOf('etcdPeer');
  const specOf = (feature: Feature): OptionSpecs[string] => {
    const spec: OptionSpecs[string] = FEATURES[feature];
    const value: OptionValue = fixed[feature] ?? spec.default;
    const isMissing = minor < 6 && SINCE_36.includes(feature);
    const expected = `${spec.default}, because other values need etcd/raft 3.6 or later`;
    check.that(`features.${feature}`, value, !isMissing || value === spec.default, expected);
    if (isMissing || fixed[feature] !== undefined)
      return { ...spec, default: value, tries: [value] };
    return feature === 'reuseReadContexts' && minor < 7 ? { ...spec, tries: [false] } : spec;
  };
  return Object.fromEntries(Object.keys(FEATURES).map((each) => [each, specOf(each as Feature)]));
}
