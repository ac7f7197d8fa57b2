/** Runs hashicorp/raft, or a fork of it, as a peer. The Go side is in ./adapter. */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { OptionSpec, OptionSpecs, OptionValue, Peer, Service } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { readQuorum } from '../../sim/check/invariants/reads.ts';
import { buildPeer, type CallMessage } from '../goroutines/goroutine-peer.ts';
import { GoroutineServer } from '../goroutines/server.ts';
import type { Kinds } from '../goroutines/messages.ts';
import { packagePath } from '../../lib/node/package-version.ts';
import { findLibrary, findWorkspace } from '../toolchain/packages.ts';
import { tokenise } from '../toolchain/tokens.ts';
import { describeUncalled } from '../toolchain/uncalled.ts';
import { defectRecogniser, unfixedDefects } from './defects.ts';
import { addedFile, LATER_FEATURES, readDeclarations, reportResponses, SOURCE } from './library.ts';
import type { Declarations } from './library.ts';
import {
  declarationsIn,
  DESIGN_MEMBERS,
  type DesignDeclarations,
} from '../options/declarations.ts';
import { checkLibraryOptions, toPath } from '../options/library-options.ts';

/** The ways to configure and drive the library. A campaign varies those that the version has. */
export interface HashicorpFeatures {
  /** The opposite of `Config.PreVoteDisabled`. */
  readonly preVote: boolean;
  /** Whether heartbeats bypass the main goroutine, as they do with `NetworkTransport`. */
  readonly fastPath: boolean;
  /** As in `NetworkTransportConfig`: 1 turns pipelines off. Without that field, more means 130. */
  readonly maxRPCsInFlight: number;
  /** Whether a call times out before the leader's lease does, so that it is repeated in its term. */
  readonly shortTimeouts: boolean;
  /** `Config.TrailingLogs`; 0 or more. */
  readonly trailingLogs: number;
  /** `Config.SnapshotThreshold`; 1 or more. The scenario may ask for further snapshots. */
  readonly snapshotThreshold: number;
  /** Whether each read uses `Barrier`. Otherwise most use `VerifyLeader`. */
  readonly barrierReads: boolean;
  /** Whether a transfer to the leader itself or to no member calls `LeadershipTransfer` instead. */
  readonly pickTarget: boolean;
  /** The interface that the state machine implements. */
  readonly fsm: (typeof STATE_MACHINES)[number];
  /** Whether a `LogCache` wraps the log store. `restoreCommittedLogs` overrides it. */
  readonly logCache: boolean;
  /** Whether the log store is a `MonotonicLogStore`, which rejects gaps. */
  readonly monotonicLogs: boolean;
  /** `Config.BatchApplyCh`. */
  readonly batchApply: boolean;
  /** `Config.RestoreCommittedLogs`, with a `CommitTrackingLogStore`. */
  readonly restoreCommittedLogs: boolean;
  /** Whether `Apply`, `Persist` and `Restore` may take time. */
  readonly slowStateMachine?: boolean;
  /**
   * Whether the election timeout is the library's 1 s, with a lease of half of it, so that a back-off
   * may last ten of them. Otherwise both are 10 s.
   */
  readonly defaultTimeouts?: boolean;
  /** Whether `Config.CommitTimeout` is an eighth of the election timeout, not a third, if a message has one entry. */
  readonly shortCommitTimeout?: boolean;
  /** How many of 1,000 locks and channel operations pause their goroutine for a step. */
  readonly pauses: number;
}

/** A fork declares how its design differs from the library's. */
export interface HashicorpOptions extends DesignDeclarations {
  /**
   * A directory of the Go module that requires the library, or of the library itself. Outside a
   * module, the library comes from GOPATH or from Debian's package. Default: the application's
   * directory, or else the current one.
   */
  readonly directory?: string | URL;
  /**
   * A Go file that passes your own `raft.FSM` and client API to `sim.RegisterApplication`, such as
   * `store/_raftsim.go`. It is compiled as part of the package in its folder. Its name must begin with
   * `_`, so that Go's tools ignore it. A campaign then only counts the library's known bugs.
   */
  readonly application?: string | URL;
  /** The operations of the application. Default: `ownStore()`. */
  readonly service?: Service;
  /** Features that have the same value in every run. */
  readonly features?: Partial<HashicorpFeatures>;
  /** Values for other fields of `raft.Config`, such as a fork's own or `{ MaxAppendEntries: 2 }`. */
  readonly config?: Readonly<Record<string, OptionValue>>;
  /** Environment variables for the `go` command, in addition to the inherited ones. */
  readonly env?: Readonly<Record<string, string>>;
  /** The peer's name in reports and files. Default: `hashicorp`. */
  readonly name?: string;
}

const LIBRARY = 'github.com/hashicorp/raft';

/** A heartbeat is an AppendEntries without indices or entries. */
const KINDS: Kinds = {
  RequestVote: 'vote request',
  RequestVoteReply: 'vote reply',
  RequestPreVote: 'pre-vote request',
  RequestPreVoteReply: 'pre-vote reply',
  AppendEntries: 'append',
  AppendEntriesReply: 'append reply',
  Heartbeat: 'heartbeat',
  HeartbeatReply: 'append reply',
  InstallSnapshot: 'snapshot',
  InstallSnapshotReply: 'snapshot reply',
  TimeoutNow: null,
  TimeoutNowReply: null,
};

const STATE_MACHINES = ['FSM', 'ConfigurationStore', 'BatchingFSM'] as const;

/**
 * The defaults are the library's. A value with which a known bug ends many runs is tried less
 * often, so that the other runs reach other bugs.
 */
const FEATURES = {
  preVote: { default: true, tries: [false, true] },
  fastPath: { default: true, tries: [false, true] },
  maxRPCsInFlight: { default: 2, tries: [1, 2, 130] },
  shortTimeouts: { default: false, tries: [false, true] },
  trailingLogs: { default: 10_240, tries: [0, 2, 10_240, 10_240] },
  snapshotThreshold: { default: 8192, tries: [3, 8192] },
  barrierReads: { default: false, tries: [false, false, false, true] },
  pickTarget: { default: false, tries: [false, true] },
  fsm: { default: 'FSM', tries: STATE_MACHINES },
  logCache: { default: false, tries: [false, false, true] },
  monotonicLogs: { default: false, tries: [false, false, false, true] },
  batchApply: { default: false, tries: [false, true] },
  restoreCommittedLogs: { default: false, tries: [...Array<boolean>(11).fill(false), true] },
  slowStateMachine: { default: false, tries: [false, true] },
  defaultTimeouts: { default: false, tries: [false, false, false, true] },
  shortCommitTimeout: { default: false, tries: [true] },
  pauses: { default: 0, tries: [0, 0, 0, 30] },
} as const satisfies Record<keyof HashicorpFeatures, OptionSpec>;

/** An application gets many snapshots and a slow state machine, and avoids most bugs of the library. */
const APPLICATION_FEATURES = {
  preVote: { default: false },
  fastPath: { default: false },
  maxRPCsInFlight: { default: 1, tries: [1, 130] },
  trailingLogs: { default: 10_240, tries: [0, 2, 2, 10_240] },
  snapshotThreshold: { default: 8192, tries: [3, 3, 3, 8192] },
  barrierReads: { default: false },
  pickTarget: { default: false },
  fsm: { default: 'FSM' },
  logCache: { default: false },
  monotonicLogs: { default: false },
  restoreCommittedLogs: { default: false },
  slowStateMachine: { default: false, tries: [false, true, true, true] },
  defaultTimeouts: { default: false },
} as const satisfies Partial<Record<keyof HashicorpFeatures, OptionSpec>>;

const RANGES: Readonly<Record<string, readonly [min: number, max: number]>> = {
  maxRPCsInFlight: [1, 100_000],
  trailingLogs: [0, 2 ** 31 - 1],
  snapshotThreshold: [1, 2 ** 31 - 1],
  pauses: [0, 1000],
};

/** Fields of `raft.Config` that the adapter must set itself, or that a feature sets. */
const RESERVED_FIELDS = [
  'ProtocolVersion',
  'HeartbeatTimeout',
  'ElectionTimeout',
  'LeaderLeaseTimeout',
  'CommitTimeout',
  'SnapshotInterval',
  'SnapshotThreshold',
  'TrailingLogs',
  'ShutdownOnRemove',
  'NoSnapshotRestoreOnStart',
  'StartAsLeader',
  'LocalID',
  'NotifyCh',
  'LogOutput',
  'Logger',
  'PreVoteDisabled',
  'BatchApplyCh',
  'RestoreCommittedLogs',
];

/**
 * The election timeout on the library's clock. Its retries back off for up to 10 seconds whatever the
 * timeout, so with the default one a run spends much of its time waiting.
 */
const ELECTION_TIMEOUT_MS = { usual: 10_000, default: 1000 };

/** That bug would end a third of the runs, before a stale read of the application's own could show. */
const VERIFIES =
  "a known bug of the library's VerifyLeader violates it; Linearizability checks the reads";

/** The methods of `Raft` that the adapter calls. */
const CALLED =
  'Apply ApplyLog Barrier VerifyLeader Snapshot AddVoter AddNonvoter DemoteVoter RemoveServer LeadershipTransfer LeadershipTransferToServer';

/** Ticks per election timeout. A leader sends heartbeats at each, so more make runs longer. */
const TICKS = 4;

/**
 * Builds hashicorp/raft with the `go` command, and returns it as a peer. The first build takes about
 * a minute of CPU time, because it compiles Go's standard library.
 *
 * Throws RaftSimError: E_USAGE if an option is invalid, Go or the library is missing, a private field
 * that the adapter reads has changed, or the build fails; E_WRITE if the build cannot be stored.
 *
 * @example
 * export default hashicorpPeer({ directory: new URL('.', import.meta.url) });
 */
export function hashicorpPeer(options: HashicorpOptions = {}): Peer<unknown, CallMessage> {
  checkOptions(options);
  const { features = {}, config = {}, env = {}, name = 'hashicorp', directory: given } = options;
  const { application, service } = options;
  const isApplication = application !== undefined;
  const directory = toPath(given ?? dirname(toPath(application ?? 'raft.go')));
  const { library, origin } = findSources(directory, env);
  const declared = readDeclarations(library);
  const added = { 'raftsim.go': addedFile(library, declared, config) };
  const hasPreVote = declared.has(LATER_FEATURES.preVote);
  const { peer, applicationFiles } = buildPeer({
    name,
    directory,
    env,
    adapter: packagePath('host/hashicorp/adapter'),
    application,
    service,
    library: LIBRARY,
    prepare: () => ({ added, edit: reportResponses, tags: hasPreVote ? ['raftsim_prevote'] : [] }),
    ...declarationsIn(options),
    kinds: KINDS,
    options: optionsOf(features, declared, isApplication),
    // The other inputs would test the library, and mostly meet its known bugs.
    inputs: isApplication
      ? ['read']
      : ['read', 'reconfigure', 'transfer', 'writeFailed', 'sendFailed'],
    acknowledges: 'committed',
    // The default lease lasts two ticks, so a follower's pause of one may rightly depose its leader.
    stableLeader: hasPreVote &&
      features.preVote !== false && { preVote: true, defaultTimeouts: false },
    electionTimeoutMs: ({ defaultTimeouts }) =>
      ELECTION_TIMEOUT_MS[defaultTimeouts === true ? 'default' : 'usual'],
    ticks: TICKS,
  });
  const verifies = applicationFiles.some(callsVerifyLeader);
  const adapterTraits = {
    ...peer.adapterTraits,
    ...(verifies && {
      hidden: { ...peer.adapterTraits!.hidden, 'reads without a lease': VERIFIES },
    }),
    freedoms: ['unguarded-service'] as const,
    recogniser: defectRecogniser(hasPreVote),
    ...(isApplication && {
      countedDefects: unfixedDefects(hasPreVote),
      hasHadShortRead: (state: unknown) =>
        state instanceof GoroutineServer && state.hasHadShortRead,
    }),
    caveats: [{ names: ['replaced parts'], why: 'NetworkTransport and FileSnapshotStore' }],
    ...(isApplication && {
      caveats: [
        ...(verifies ? [{ names: [readQuorum.name], why: 'your code calls VerifyLeader' }] : []),
        ...(hasPreVote && features.preVote !== true
          ? [
              {
                names: ['pre-vote'],
                why: 'it is off',
                remedy: 'pass `features: { preVote: true }` to hashicorpPeer',
              },
            ]
          : []),
        { names: ['replaced parts'], why: 'your stores, transport and raft.Config' },
        { names: ['membership changes', 'transfers'] },
      ],
    }),
    notes: isApplication
      ? [`runs your application on the library in ${origin}`]
      : [`tests the library in ${origin}`, describeUnused(library, features)],
  };
  return { ...peer, adapterTraits };
}

function callsVerifyLeader(file: string): boolean {
  return tokenise(readFileSync(file, 'utf8')).some(
    ({ text }, i, all) =>
      text === 'VerifyLeader' && all[i - 1]?.text === '.' && all[i + 1]?.text === '(',
  );
}

function describeUnused(library: string, features: Partial<HashicorpFeatures>): string {
  const isPinnedOff = (name: string): boolean =>
    (name === 'VerifyLeader' && features.barrierReads === true) ||
    (name === 'LeadershipTransfer' && features.pickTarget === false);
  const called = CALLED.split(' ').filter((name) => !isPinnedOff(name));
  const others = ['NetworkTransport', 'FileSnapshotStore', 'RecoverCluster'];
  return describeUncalled(library, others, 'Raft', called);
}

/** Returns the library's directory, and the same for reports, with where it comes from. */
function findSources(
  directory: string,
  env: Readonly<Record<string, string>>,
): { library: string; origin: string } {
  const workspace = findWorkspace({ source: SOURCE, directory, env });
  const hint = `Run \`go get ${LIBRARY}\` in a Go module, or install Debian's golang-github-hashicorp-raft-dev and use a directory outside any module.`;
  const library = findLibrary(workspace, [LIBRARY], 'hashicorp/raft', hint).Dir!;
  const how = workspace.module === null ? ' (GOPATH, as no Go module encloses the project)' : '';
  return { library, origin: library + how };
}

/** A feature that the version lacks is still declared, so that all versions read the same files. */
function optionsOf(
  features: Partial<HashicorpFeatures>,
  declared: Declarations,
  isApplication: boolean,
): OptionSpecs {
  const specs: Record<string, OptionSpec> = {
    ...FEATURES,
    ...(isApplication && APPLICATION_FEATURES),
  };
  for (const [feature, value] of Object.entries(features)) {
    if (value !== undefined) specs[feature] = { default: value };
  }
  for (const [feature, declaration] of Object.entries(LATER_FEATURES)) {
    if (declared.has(declaration)) continue;
    if (features[feature as keyof HashicorpFeatures] === true) {
      const details = { found: 'true', expected: `false, as this version has no ${declaration}` };
      throw new RaftSimError('E_USAGE', {
        source: SOURCE,
        path: `features.${feature}`,
        ...details,
      });
    }
    specs[feature] = { default: false };
  }
  return specs;
}

function checkOptions(options: HashicorpOptions): void {
  const own = ['directory', 'application', 'service', 'features', 'config', 'env', 'name'];
  const check = argumentsOf(SOURCE).known(options, [...own, ...DESIGN_MEMBERS]);
  const { application = '' } = options;
  if (!(application instanceof URL)) check.text('application', application);
  checkLibraryOptions(check, options, FEATURES, RESERVED_FIELDS, RANGES);
}
