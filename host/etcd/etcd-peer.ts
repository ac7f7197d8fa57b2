/** Runs etcd/raft, or a fork of it, as a peer. The Go side is in host/go/etcd. */
import { spawnSync } from 'node:child_process';
import type { DesignChoice, OptionValue, Peer } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { hostedCode } from '../../lib/hosted-code.ts';
import { processPeer } from '../process-peer.ts';
import { describeUncalled } from '../toolchain/uncalled.ts';
import { buildAdapter } from './build.ts';
import { recogniserFor } from './defects.ts';
import { FEATURES, optionsFor, type EtcdFeatures } from './features.ts';
import { claims, contentOf, describe, digest, KINDS, type EtcdMessage } from './messages.ts';
import {
  declarationsIn,
  DESIGN_MEMBERS,
  type DesignDeclarations,
} from '../options/declarations.ts';
import { checkLibraryOptions, toPath } from '../options/library-options.ts';

/** A fork declares how its design differs from the library's. */
export interface EtcdOptions extends DesignDeclarations {
  /**
   * A directory of the Go module that requires the library, or of the library itself. Outside a
   * module, the library comes from GOPATH or from Debian's package. Default: the
   * current directory.
   */
  readonly directory?: string | URL;
  /** The import path of the library. Default: that of 3.4 to 3.7, whichever is available. */
  readonly library?: string;
  /** Features that have the same value in every run. */
  readonly features?: Partial<EtcdFeatures>;
  /** Values for other fields of `raft.Config`, such as `{ MaxUncommittedEntriesSize: 64 }`. */
  readonly config?: Readonly<Record<string, OptionValue>>;
  /**
   * Whether ticks and completed writes on which the library does not act reach it with its next
   * input. That is faster and gives the same runs. A run fails if a fork acts on one. Default: true.
   */
  readonly deferInputs?: boolean;
  /** Whether the operator may add a removed server again. The library forbids that. Default: false. */
  readonly reuseIds?: boolean;
  /** Environment variables for the `go` command, in addition to the inherited ones. */
  readonly env?: Readonly<Record<string, string>>;
  /** The peer's name in reports and files. Default: `etcd`. */
  readonly name?: string;
}

/** Fields of `raft.Config` that the adapter must know or set itself. */
const RESERVED_FIELDS = [
  'ID',
  'Storage',
  'Logger',
  'Applied',
  'PreVote',
  'CheckQuorum',
  'ReadOnlyOption',
  'DisableProposalForwarding',
];

const DESIGN: readonly DesignChoice[] = [
  'applied-configurations',
  'stored-commit',
  'forwarded-proposals',
  'requested-snapshots',
  'pre-candidates',
  'fault-free-progress',
];

/** The methods of `RawNode` that the adapter calls. */
const CALLED =
  'Tick Campaign Propose ProposeConfChange ApplyConfChange Step Ready HasReady Advance Status BasicStatus WithProgress ReportUnreachable ReportSnapshot TransferLeader ForgetLeader ReadIndex';

/**
 * Builds an adapter for etcd/raft 3.4 to 3.7 with the `go` command, and returns it as a peer.
 * The first build takes as long as Go needs for its standard library.
 *
 * Throws RaftSimError: E_USAGE if an option is invalid, Go or the library is missing, or the build
 * fails; E_WRITE if the build cannot be stored.
 *
 * @example
 * export default etcdPeer({ directory: new URL('.', import.meta.url) });
 */
export function etcdPeer(options: EtcdOptions = {}): Peer<unknown, EtcdMessage> {
  checkOptions(options);
  const { directory = '.', features = {}, config, env = {}, name = 'etcd' } = options;
  const flags = options.deferInputs === false ? ['-every-input'] : [];
  const request = { directory: toPath(directory), library: options.library, env };
  const { program, minor, library, files } = buildAdapter(request);
  const args = config === undefined ? [] : [JSON.stringify(config)];
  if (config !== undefined) checkConfig(program, args);
  const command = [program, ...flags, ...args];
  const design = [...DESIGN, ...(options.design ?? [])];
  // Before 3.6, a leader counts its own entries while they are still being written.
  if (minor < 6) design.push('unstable-log');
  if (options.reuseIds !== true) design.push('unique-ids');
  const peer = processPeer<EtcdMessage>({
    name,
    protocol: 2,
    command,
    storage: 'log',
    startsOver: true,
    multiplexes: true,
    ignores: ({ awaitService }) => (awaitService === true ? [] : ['applied']),
    ticks: true,
    tracksRequests: true,
    inputs: ['read', 'reconfigure', 'transfer', 'sendFailed'],
    ...declarationsIn(options),
    design: [...new Set(design)],
    stableLeader: { preVote: true, checkQuorum: true, campaigns: false },
    options: optionsFor(features, minor),
    kinds: KINDS,
    claims,
    describe,
    digest,
  });
  // Unlike other programs, this one reads no file.
  hostedCode.set(command.join(' '), { files: () => files });
  const notes = [describeUncalled(library, ['raft.Node'], 'RawNode', CALLED.split(' '))];
  const recogniser = recogniserFor(minor, config);
  const caveats = [
    ...(peer.adapterTraits?.caveats ?? []),
    { names: ['replaced parts'], why: 'raft.Node' },
  ];
  // The other freedoms would reach only this adapter's own loop around the library.
  const freedoms = ['unguarded-service'] as const;
  return {
    ...peer,
    adapterTraits: { ...peer.adapterTraits, recogniser, notes, caveats, contentOf, freedoms },
  };
}

/** Only the program knows the fields of its `raft.Config`. Without input, it checks them and ends. */
function checkConfig(program: string, args: readonly string[]): void {
  const { status, stderr } = spawnSync(program, args, { input: '', encoding: 'utf8' });
  if (status !== 2) return;
  throw new RaftSimError('E_USAGE', {
    source: 'etcdPeer',
    path: 'config',
    found: stderr.trim().replace(/^json: /, ''),
    expected: "values for fields of this version's raft.Config",
  });
}

function checkOptions(options: EtcdOptions): void {
  const own = [
    'directory',
    'library',
    'features',
    'config',
    'deferInputs',
    'reuseIds',
    'env',
    'name',
  ];
  const check = argumentsOf('etcdPeer').known(options, [...own, ...DESIGN_MEMBERS]);
  const { library = '', deferInputs = true, reuseIds = false, design = [] } = options;
  check.that('deferInputs', deferInputs, typeof deferInputs === 'boolean', 'true or false');
  check.that('reuseIds', reuseIds, typeof reuseIds === 'boolean', 'true or false');
  check.text('library', library).list('design', design);
  checkLibraryOptions(check, options, FEATURES, RESERVED_FIELDS);
}
