/** Runs etcd/raft, or a fork of it, as a peer. The Go side is in host/go/etcd. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DesignChoice, OptionSpecs, OptionValue, Peer } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { hostedCode } from '../../lib/hosted-code.ts';
import { processPeer } from '../process-peer.ts';
import { buildAdapter, LIBRARIES } from './build.ts';
import { claims, describe, digest, KINDS, type EtcdMessage } from './messages.ts';

/** The ways to configure and drive the library. A campaign varies all of them but `leaseReads`. */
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
}

export interface EtcdOptions {
  /**
   * A directory of the Go module that requires the library, or of the library itself. Outside a
   * module, the library comes from GOPATH or from Debian's package. Default: the
   * current directory.
   */
  readonly directory?: string | URL;
  /** The import path of the library. Default: that of 3.4, 3.5 or 3.6, whichever is available. */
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
  /** Environment variables for the `go` command, in addition to the inherited ones. */
  readonly env?: Readonly<Record<string, string>>;
  /** The peer's name in reports and files. Default: `etcd`. */
  readonly name?: string;
}

const FEATURES = {
  preVote: { default: true, tries: [false, true] },
  checkQuorum: { default: true, tries: [false, true] },
  leaseReads: { default: false },
  forwardProposals: { default: true, tries: [false, true] },
  parallelAppend: { default: true, tries: [false, true] },
  autoLeave: { default: false, tries: [false, true] },
  trailingEntries: { default: 0, tries: [0, 2] },
} as const satisfies Record<keyof EtcdFeatures, OptionSpecs[string]>;

/** Fields of `raft.Config` that the adapter must know or set itself. */
const RESERVED_FIELDS = [
  'ID',
  'Storage',
  'Logger',
  'Applied',
  'AsyncStorageWrites',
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
];

/**
 * Builds an adapter for etcd/raft 3.4, 3.5 or 3.6 with the `go` command, and returns it as a peer.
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
  const path = directory instanceof URL ? fileURLToPath(directory) : directory;
  const request = { directory: resolve(path), library: options.library, env };
  const { program, library, files } = buildAdapter(request);
  const args = config === undefined ? [] : [JSON.stringify(config)];
  if (config !== undefined) checkConfig(program, args);
  const fixed = Object.entries(features).filter(([, value]) => value !== undefined);
  const command = [program, ...flags, ...args];
  const peer = processPeer<EtcdMessage>({
    name,
    protocol: 2,
    command,
    startsOver: true,
    multiplexes: true,
    ignores: ['applied'],
    inputs: ['read', 'reconfigure', 'transfer', 'sendFailed'],
    // Before 3.6, a leader counts its own entries while they are still being written.
    design: library === LIBRARIES[2] ? DESIGN : [...DESIGN, 'unstable-log'],
    stableLeader: { preVote: true, checkQuorum: true },
    options: {
      ...FEATURES,
      ...Object.fromEntries(fixed.map(([feature, value]) => [feature, { default: value }])),
    },
    kinds: KINDS,
    claims,
    describe,
    digest,
  });
  // Unlike other programs, this one reads no file.
  hostedCode.set(command.join(' '), { files: () => files });
  return peer;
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
  const check = argumentsOf('etcdPeer').object('options', options);
  const { directory = '.', library = '', features = {}, config = {}, env = {}, ...rest } = options;
  const { name = '', deferInputs = true, ...unknown } = rest;
  for (const key of Object.keys(unknown)) {
    check.that(
      'options',
      key,
      false,
      'directory, library, features, config, deferInputs, env or name',
    );
  }
  check.that('deferInputs', deferInputs, typeof deferInputs === 'boolean', 'true or false');
  if (!(directory instanceof URL)) check.text('directory', directory);
  check.text('library', library).text('name', name);
  check.object('features', features).object('config', config).object('env', env);
  for (const [feature, value] of Object.entries(features)) {
    const names = Object.keys(FEATURES);
    check.that('features', feature, names.includes(feature), `one of ${names.join(', ')}`);
    if (value === undefined) continue;
    const path = `features.${feature}`;
    if (feature === 'trailingEntries') check.integer(path, value, 0, Number.MAX_SAFE_INTEGER);
    else check.that(path, value, typeof value === 'boolean', 'true or false');
  }
  for (const field of Object.keys(config)) {
    // Go matches the names of fields without regard to case.
    const isReserved = RESERVED_FIELDS.some((each) => each.toLowerCase() === field.toLowerCase());
    check.that('config', field, !isReserved, 'a field that the adapter or `features` does not set');
  }
}
