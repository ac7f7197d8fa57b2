/**
 * Reads the sources of the user's hashicorp/raft: which features it has, and whether the private
 * fields that the view needs are as expected. The public API would block or take locks.
 */
import type { OptionValue } from '../../contract/index.ts';
import { didYouMean, RaftSimError } from '../../lib/errors.ts';
import { goFilesIn } from '../toolchain/packages.ts';

export const SOURCE = 'hashicorpPeer';

/** The features that only later versions have, each with the declaration that shows it. */
export const LATER_FEATURES = {
  preVote: 'Config.PreVoteDisabled',
  batchApply: 'Config.BatchApplyCh',
  restoreCommittedLogs: 'Config.RestoreCommittedLogs',
  monotonicLogs: 'MonotonicLogStore',
} as const;

/** The private fields that are read, with their types. Of alternative names, the first that exists. */
const PRIVATE_FIELDS = {
  'Raft.raftState': '',
  'Raft.leaderAddr|leader': 'ServerAddress',
  'Raft.leaderState': 'leaderState',
  'Raft.configurations': 'configurations',
  'raftState.state': 'RaftState',
  'raftState.currentTerm': 'uint64',
  'raftState.commitIndex': 'uint64',
  'raftState.lastApplied': 'uint64',
  'configurations.latest': 'Configuration',
  'leaderState.commitment': '*commitment',
  'leaderState.replState': 'map[ServerID]*followerReplication',
  'commitment.matchIndexes': 'map[ServerID]uint64',
  'followerReplication.nextIndex': 'uint64',
} as const;

/** The type of each field of a package's structs by `Struct.field`, and '' for each named type. */
export type Declarations = ReadonlyMap<string, string>;

/** Reads the Go files in `directory`. It relies on the layout that gofmt gives a declaration. */
export function readDeclarations(directory: string): Declarations {
  const found = new Map<string, string>();
  for (const [, source] of goFilesIn(directory)) {
    const text = source.replaceAll(/\/\/.*|\r/g, '');
    for (const [, type, body = ''] of text.matchAll(/^type (\w+)(?: struct \{\n([^]*?)^\})?/gm)) {
      found.set(type!, '');
      for (const [, fields, rest] of body.matchAll(/^\t(\w+(?:, \w+)*)([^`\n]*)/gm)) {
        for (const field of fields!.split(', ')) found.set(`${type}.${field}`, rest!.trim());
      }
    }
  }
  return found;
}

/**
 * Returns the file that is added to the library's package. It only reads private fields, and sets
 * public ones of `Config`. Throws RaftSimError E_USAGE if one of either kind is not as expected.
 */
export function addedFile(
  directory: string,
  declared: Declarations,
  config: Readonly<Record<string, OptionValue>>,
): string {
  verifyPrivateFields(directory, declared);
  const flag = (feature: keyof typeof LATER_FEATURES, sign = ''): string[] => {
    const name = LATER_FEATURES[feature];
    return declared.has(name) ? [`c${name.slice('Config'.length)} = ${sign}has("${feature}")`] : [];
  };
  const settings = [
    ...flag('preVote', '!'),
    ...flag('batchApply'),
    ...flag('restoreCommittedLogs'),
    ...Object.entries(config).map(([field, value]) => assignment(declared, field, value)),
  ];
  return `package raft

const (
	SimHasMaxRPCsInFlight   = ${declared.has('NetworkTransportConfig.MaxRPCsInFlight')}
	SimHasMonotonicLogStore = ${declared.has(LATER_FEATURES.monotonicLogs)}
)

var SimOnResponse = func(index uint64) {}

func SimConfigure(c *Config, has func(feature string) bool) {
	${settings.join('\n\t')}
}

type SimState struct {
	State                 RaftState
	Term, Commit, Applied uint64
	Leader                ServerAddress
	Configuration         Configuration
}

func (r *Raft) SimState() SimState {
	s, leader := &r.raftState, r.${declared.has('Raft.leaderAddr') ? 'leaderAddr' : 'leader'}
	return SimState{s.state, s.currentTerm, s.commitIndex, s.lastApplied, leader, r.configurations.latest}
}

// SimProgress returns zeros for a server whose match index the leader does not track.
func (r *Raft) SimProgress(id ServerID) (match, next uint64) {
	if r.leaderState.commitment == nil {
		return 0, 0
	}
	match, ok := r.leaderState.commitment.matchIndexes[id]
	if !ok {
		return 0, 0
	}
	if follower := r.leaderState.replState[id]; follower != nil {
		return match, follower.nextIndex
	}
	return match, match + 1
}
`;
}

/** Makes the future of an entry call `SimOnResponse`. In a fork without that method, it changes nothing. */
export function reportResponses(source: string): string {
  return source.replace(
    /^func \((\w+) \*logFuture\) Response\(\).* \{$/m,
    '$& SimOnResponse($1.Index());',
  );
}

function verifyPrivateFields(directory: string, declared: Declarations): void {
  for (const [key, type] of Object.entries(PRIVATE_FIELDS)) {
    const [struct, fields] = key.split('.') as [string, string];
    const names = fields.split('|').map((field) => `${struct}.${field}`);
    const name = names.find((each) => declared.has(each));
    if (name !== undefined && declared.get(name) === type) continue;
    const expected = `${names.join(' or ')} ${type === '' ? 'embedded' : `of type ${type}`}`;
    const found = name === undefined ? 'no such field' : `the type ${declared.get(name)}`;
    throw new RaftSimError('E_USAGE', {
      source: SOURCE,
      found,
      expected,
      message: `${SOURCE}: the adapter reads the private field ${expected}, but the library in ${directory} has ${found}`,
      hint: 'A fork must keep that field. For a new release, update raft-sim.',
    });
  }
}

function assignment(declared: Declarations, field: string, value: OptionValue): string {
  const type = /^[A-Z]/.test(field) ? declared.get(`Config.${field}`) : undefined;
  if (type === undefined) {
    const known = [...declared.keys()].flatMap((key) => /^Config\.([A-Z].*)/.exec(key)?.[1] ?? []);
    throw new RaftSimError('E_USAGE', {
      source: SOURCE,
      path: 'config',
      found: field,
      expected: "a field of this version's raft.Config",
      hint: didYouMean(field, known),
    });
  }
  const wanted = type === 'bool' ? 'boolean' : type === 'string' ? 'string' : 'number';
  if (typeof value !== wanted) {
    const details = { found: JSON.stringify(value), expected: `a value of type ${type}` };
    throw new RaftSimError('E_USAGE', { source: SOURCE, path: `config.${field}`, ...details });
  }
  return `c.${field} = ${JSON.stringify(value)}`;
}
