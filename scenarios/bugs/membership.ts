/** Planted bugs in membership changes (dissertation, chapter 4). */
import type { Configuration, PeerId } from '../../contract/index.ts';
import { createModernRaftPeer } from '../../raft/index.ts';
import { configurationAt, isVoter } from '../../raft/log/configuration.ts';
import { LAST_MOMENT_OPERATIONS } from '../recipes/recipes.ts';
import type { PlantedBug } from './planting.ts';

// --- change-before-own-commit ---

/**
 * Ongaro found this bug in his own algorithm two years after its publication. Two successive
 * leaders each change one voter without knowing of the other's change, so the majorities of the two
 * configurations need not overlap. An entry can then be committed by servers that the next leader
 * never asks.
 */
export const changeBeforeOwnCommit = createModernRaftPeer({ mayReconfigure: () => true });

// --- overlapping-changes ---

/**
 * A single change keeps majorities overlapping, but two concurrent changes do not. This is why
 * etcd/raft tracks the index of the pending change.
 */
export const overlappingChanges = createModernRaftPeer({ isChangeOver: () => true });

// --- majority-of-all ---

function allVoters({ voters, outgoing }: Configuration): readonly (readonly PeerId[])[] {
  return [[...new Set([...voters, ...outgoing])]];
}

/**
 * A majority of all voters combined need not contain a majority of the old voters and of the new
 * ones, so the two groups can each elect a leader.
 */
export const majorityOfAll = createModernRaftPeer({
  groupsToWin: allVoters,
  groupsToCommit: allVoters,
});

// --- new-voters-commit ---

/**
 * During a joint change, elections still need both majorities, but commits need only that of the
 * new voters. The old voters may then elect a leader that lacks committed entries.
 */
export const newVotersCommit = createModernRaftPeer({ groupsToCommit: ({ voters }) => [voters] });

// --- one-old-voter ---

/**
 * The shortcut for single-server clusters ignores that a majority of the new voters is needed too.
 */
export const oneOldVoter = createModernRaftPeer({
  groupsToCommit: ({ voters, outgoing }, leader) =>
    outgoing.length === 1 && outgoing[0] === leader
      ? [outgoing]
      : [voters, outgoing].filter((group) => group.length > 0),
});

// --- learners-counted ---

/**
 * Learners do not vote, so the next leader can be elected without them and may lack the entries
 * that they hold.
 */
export const learnersCounted = createModernRaftPeer({
  groupsToCommit: ({ voters, learners }) => [[...voters, ...learners]],
});

// --- configuration-not-reverted ---

/**
 * A configuration stays in effect after a new leader has overwritten its entry. The server keeps a
 * set of voters that no other server uses, and may win an election with it.
 */
export const configurationNotReverted = createModernRaftPeer({ revertsConfiguration: () => false });

// --- configuration-forgotten ---

/**
 * A restarted server uses the configuration in its snapshot although its log holds a newer one. It
 * counts votes among servers that have been replaced.
 */
export const configurationForgotten = createModernRaftPeer({
  configurationOnDisk: ({ snapshotIndex }, snapshot, bootstrap) => ({
    configuration: snapshot?.configuration ?? bootstrap,
    index: snapshotIndex,
  }),
});

// --- configuration-when-applied ---

const peer = createModernRaftPeer();

/**
 * A server that restarts, or that is slow to apply entries, counts votes among servers that the
 * rest of the cluster has already replaced.
 */
export const configurationWhenApplied: typeof peer = {
  ...peer,
  step(config, before, input) {
    const result = peer.step(config, before, input);
    const { state, effects } = result;
    // Exempt the leader, which would otherwise restart the same change until it is applied.
    if (state.role === 'leader') return result;
    const { log, snapshot, lastApplied } = state;
    const { configuration, index } = configurationAt(lastApplied, log, snapshot, config.bootstrap);
    return { state: { ...state, configuration, configurationIndex: index }, effects };
  },
};

// --- snapshot-without-configuration ---

/**
 * Each snapshot copies the configuration of the previous one. Membership changes are lost when
 * their entries are compacted.
 */
export const snapshotWithoutConfiguration = createModernRaftPeer({
  configurationInSnapshot: (_asOf, previous) => previous?.configuration,
});

// --- joint-for-ever ---

/**
 * Only the leader that began a joint change finishes it (see also etcd commit 477ebd8). If
 * leadership changes first, the cluster keeps needing two majorities and no further change is
 * possible.
 */
export const jointForEver = createModernRaftPeer({
  mayLeaveJoint: (jointTerm, term) => jointTerm === term,
});

// --- removed-voter-gives-up ---

/**
 * A server stops starting elections as soon as its removal is in its log. It may be the only server
 * whose log is new enough to win, in which case no leader is ever elected.
 */
export const removedVoterGivesUp = createModernRaftPeer({
  mayStand: ([newest], id) => newest !== undefined && isVoter(newest, id),
});

// --- removed-server-heeded ---

/**
 * Servers accept vote requests even while they hear from a leader. A removed server may never learn
 * of its removal. It keeps starting elections, and each higher term deposes the leader.
 */
export const removedServerHeeded = createModernRaftPeer({ ignoresCandidate: () => false });

// --- Catalogue ---

export const MEMBERSHIP_BUGS: readonly PlantedBug[] = [
  {
    name: 'change-before-own-commit',
    description: 'a leader reconfigures before its first commit',
    source: 'raft-dev on 10 July 2015, Hoverbear/old-raft-rs#41',
    rule: 'A leader changes a voter only after an entry of its own term is committed (D. Ongaro, raft-dev, 10 July 2015).',
    peer: changeBeforeOwnCommit,
    breaks: 'One Change at a Time',
    seeds: 130,
    recipe: LAST_MOMENT_OPERATIONS,
  },
  {
    name: 'overlapping-changes',
    description: 'a change starts before the last one commits',
    source: 'etcd-io/raft',
    rule: 'A leader appends a new configuration only when the one before it is committed (dissertation §4.1).',
    peer: overlappingChanges,
    breaks: 'One Change at a Time',
    seeds: 60,
  },
  {
    name: 'majority-of-all',
    description: 'joint consensus uses one combined majority',
    source: 'Raft §6',
    rule: 'During a joint change, elections and commits need a majority of the old voters *and* one of the new (Raft §6).',
    peer: majorityOfAll,
    breaks: 'Commit Durability',
    seeds: 20,
  },
  {
    name: 'new-voters-commit',
    description: 'new voters commit without the old ones',
    source: 'Raft §6',
    rule: 'During a joint change, an entry is committed when a majority of the old voters and one of the new hold it (Raft §6).',
    peer: newVotersCommit,
    breaks: 'Commit Durability',
    seeds: 80,
  },
  {
    name: 'one-old-voter',
    description: 'a sole old voter commits a joint change alone',
    source: 'databendlabs/openraft commits 6c0ccaf3, beb0302b',
    rule: 'During a joint change, an entry is committed when a majority of the old voters and one of the new hold it (Raft §6).',
    peer: oneOldVoter,
    breaks: 'Commit Durability',
    seeds: 15,
  },
  {
    name: 'learners-counted',
    description: 'learners count toward the commit quorum',
    source: 'willemt/raft commit c4de21e, databendlabs/openraft commit beb0302b',
    rule: 'Learners receive the log, but neither elections nor commits count them (dissertation §4.2.1).',
    peer: learnersCounted,
    breaks: 'Commit Durability',
    seeds: 10,
  },
  {
    name: 'configuration-not-reverted',
    description: 'a truncated configuration stays in effect',
    source: 'canonical/raft#323, scylladb/scylladb#30936',
    rule: 'A server uses the newest configuration in its log. If the entry is removed, it falls back to the one before (dissertation §4.1).',
    peer: configurationNotReverted,
    breaks: 'Configuration Truth',
    seeds: 90,
  },
  {
    name: 'configuration-forgotten',
    description: 'a restart ignores configurations in the log',
    source: 'dissertation §4.1',
    rule: 'A server uses the newest configuration in its log, also after a restart (dissertation §4.1).',
    peer: configurationForgotten,
    breaks: 'Configuration Truth',
    seeds: 20,
  },
  {
    name: 'configuration-when-applied',
    description: 'a configuration takes effect only when applied',
    source: 'etcd-io/etcd#7625, etcd-io/etcd#11284, etcd-io/etcd#12359',
    rule: 'A server uses a configuration as soon as it is in its log, whether it is committed or not (dissertation §4.1).',
    peer: configurationWhenApplied,
    breaks: 'Configuration Truth',
    seeds: 12,
  },
  {
    name: 'snapshot-without-configuration',
    description: 'a snapshot stores an outdated configuration',
    source: 'databendlabs/openraft commits dba24036, 447dc11c',
    rule: 'A snapshot contains the configuration as of its last entry (dissertation §5.1).',
    peer: snapshotWithoutConfiguration,
    breaks: 'Configuration Truth',
    seeds: 20,
  },
  {
    name: 'joint-for-ever',
    description: 'a new leader never finishes a joint change',
    source: 'etcd-io/etcd#12136',
    rule: 'Once the joint configuration is committed, the current leader appends the new configuration (Raft §6).',
    peer: jointForEver,
    breaks: 'Liveness After Heal',
    seeds: 40,
  },
  {
    name: 'removed-voter-gives-up',
    description: 'a voter stops campaigning before removal commits',
    source: 'databendlabs/openraft#2091',
    rule: 'A server that is not in its newest configuration must still start elections, as it may be needed until that is committed (dissertation §4.2.2).',
    peer: removedVoterGivesUp,
    breaks: 'Liveness After Heal',
    seeds: 150,
    recipe: LAST_MOMENT_OPERATIONS,
  },
  {
    name: 'removed-server-heeded',
    description: 'a removed server can depose the leader',
    source: 'influxdata/influxdb#872, canonical/raft#137',
    rule: 'A server that hears from a leader within the shortest election timeout ignores vote requests (dissertation §4.2.3).',
    peer: removedServerHeeded,
    breaks: 'Liveness After Heal',
    seeds: 110,
  },
];
