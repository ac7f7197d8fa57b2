/** Planted bugs in linearizable reads and leader leases (dissertation §6.4). */
import { majorityOf } from '../../contract/index.ts';
import { createModernRaftPeer, modernRaft, type ModernRaftPeer } from '../../raft/index.ts';
import { MINORITIES, EARLY_SUCCESSORS } from '../recipes/recipes.ts';
import { rewritingInputs, type PlantedBug } from './planting.ts';

/** Enables lease reads in every run, because lease bugs cannot show without them. */
export function leasing(peer: ModernRaftPeer): ModernRaftPeer {
  return { ...peer, options: { ...peer.options, leaseReads: { default: true, tries: [true] } } };
}

/** Disables CheckQuorum by default. It makes isolated leaders step down, which hides read bugs. */
export function unchecked(peer: ModernRaftPeer): ModernRaftPeer {
  const checkQuorum = { ...peer.options!['checkQuorum']!, default: false };
  return { ...peer, options: { ...peer.options, checkQuorum } };
}

// --- unconfirmed-read ---

/** A leader that was partitioned away and replaced keeps serving stale reads. */
export const unconfirmedRead = unchecked(createModernRaftPeer({ quorumToRead: () => 1 }));

// --- read-before-own-commit ---

/**
 * A new leader holds every entry that its predecessor committed, but does not yet know which of its
 * entries those are.
 */
export const readBeforeOwnCommit = createModernRaftPeer({ isReadable: () => true });

// --- read-quorum-one-short ---

/**
 * The remaining servers form a majority, and may already have elected another leader and committed
 * newer writes.
 */
export const readQuorumOneShort = unchecked(
  createModernRaftPeer({ quorumToRead: (peers) => majorityOf(peers) - 1 }),
);

// --- read-at-follower ---

const modernPeer = createModernRaftPeer();

/**
 * A follower may be partitioned away, and learns of each commit later than the leader's clients do.
 */
export const readAtFollower: typeof modernPeer = {
  ...modernPeer,
  step(config, state, input) {
    if (input.type !== 'read' || state.role === 'leader')
      return modernPeer.step(config, state, input);
    return { state, effects: [{ type: 'readReady', id: input.id, index: state.commitIndex }] };
  },
};

// --- lease-from-answer ---

const leasingPeer = leasing(createModernRaftPeer());

/**
 * The lease starts when a majority has granted it. A delayed reply extends it beyond the time for
 * which the followers promised not to vote.
 */
export const leaseFromAnswer: typeof leasingPeer = {
  ...leasingPeer,
  step(config, state, input) {
    const result = leasingPeer.step(config, state, input);
    const { held } = result.state.lease;
    if (held === null || held === state.lease.held) return result;
    const us = config.electionTimeoutMinUs;
    const restart = { type: 'setTimer', timer: held, minUs: us, maxUs: us } as const;
    return { ...result, effects: [...result.effects, restart] };
  },
};

// --- lease-during-transfer ---

/**
 * Servers vote for the transfer target immediately, regardless of the lease, so the old leader can
 * serve stale reads.
 */
export const leaseDuringTransfer = leasing(createModernRaftPeer({ forgoesLease: () => false }));

// --- promise-forgotten ---

/**
 * The server may have promised not to vote before it crashed, and the leader's lease still relies
 * on that promise.
 */
export const promiseForgotten = leasing(createModernRaftPeer({ mayHavePromised: () => false }));

// --- lease-without-margin ---

/**
 * The lease lasts as long as the followers' promises not to vote. If the leader's clock is slower
 * than theirs, they elect a new leader before the lease ends.
 */
export const leaseWithoutMargin = leasing(
  createModernRaftPeer({ leaseUs: (promiseUs) => promiseUs }),
);

// --- read-before-apply ---

/**
 * A read is served as soon as leadership is confirmed, from whatever the service has applied
 * (skipping step 4 in the dissertation). A follower or a new leader may not yet have applied writes
 * that clients have already seen.
 */
export const readBeforeApply: typeof modernRaft = {
  ...modernRaft,
  step(config, before, input) {
    const { state, effects } = modernRaft.step(config, before, input);
    const hasty = effects.map((effect) =>
      effect.type === 'readReady' ? { ...effect, index: state.lastApplied } : effect,
    );
    return { state, effects: hasty };
  },
};

// --- lease-until-step-down ---

/**
 * The leader may need two election timeouts to notice that it has lost its majority, but the other
 * servers can elect a successor after one.
 */
export const leaseUntilStepDown = rewritingInputs(leasing(modernRaft), (input, { lease }) =>
  input.type === 'timer' && input.timer === lease.held ? null : input,
);

// --- Catalogue ---

export const READ_BUGS: readonly PlantedBug[] = [
  {
    name: 'unconfirmed-read',
    description: 'a leader serves reads without a quorum check',
    source: 'hashicorp/consul#54, deventlab/d-engine#381',
    rule: 'Before a leader serves a read, a majority must confirm its leadership after the read arrived (dissertation §6.4).',
    peer: unconfirmedRead,
    breaks: 'Read Quorum',
    seeds: 10,
    recipe: MINORITIES,
  },
  {
    name: 'read-before-own-commit',
    description: 'a leader serves reads before its first commit',
    source: 'etcd-io/etcd#7331, tikv/raft-rs commit 8c95a3f, RedisLabs/redisraft#18',
    rule: 'A leader knows what is committed only once an entry of its own term is (dissertation §6.4).',
    peer: readBeforeOwnCommit,
    breaks: 'Fresh Reads',
    seeds: 25,
  },
  {
    name: 'read-quorum-one-short',
    description: 'a majority minus one confirms a read',
    source: 'databendlabs/openraft commit d60f1e85',
    rule: 'It takes a majority to know that no other leader was elected (dissertation §6.4).',
    peer: readQuorumOneShort,
    breaks: 'Read Quorum',
    seeds: 10,
    recipe: MINORITIES,
  },
  {
    name: 'read-at-follower',
    description: 'followers serve reads from their commit index',
    source: 'dissertation §6.4',
    rule: 'A follower must ask the leader for the read index (dissertation §6.4).',
    peer: readAtFollower,
    breaks: 'Read Quorum',
    seeds: 15,
  },
  {
    name: 'lease-from-answer',
    description: 'a lease starts at the reply, not the request',
    source: 'dissertation §6.4.1, sofastack/sofa-jraft#25',
    rule: 'A lease starts when the leader sends its request (dissertation §6.4.1).',
    peer: leaseFromAnswer,
    breaks: 'Fresh Reads',
    seeds: 60,
    recipe: EARLY_SUCCESSORS,
    peers: 3,
  },
  {
    name: 'lease-during-transfer',
    description: 'a leader keeps its lease during a transfer',
    source: 'tikv/tikv#1593, databendlabs/openraft#1747',
    rule: 'Servers elect the successor at once, so the lease ends before a transfer (dissertation §6.4.1).',
    peer: leaseDuringTransfer,
    breaks: 'Fresh Reads',
    seeds: 60,
    recipe: EARLY_SUCCESSORS,
    peers: 3,
  },
  {
    name: 'promise-forgotten',
    description: 'a restarted server votes during a lease',
    source: 'tikv/tikv#15035',
    rule: "A lease outlives a follower's crash: a restarted server waits for the minimum election timeout before it votes (dissertation §6.4.1).",
    peer: promiseForgotten,
    breaks: 'Fresh Reads',
    seeds: 80,
    recipe: EARLY_SUCCESSORS,
    peers: 3,
  },
  {
    name: 'lease-without-margin',
    description: 'a lease has no margin for clock drift',
    source: 'dissertation §6.4.1',
    rule: "A lease ends before the followers' promises expire, even if the leader has the slowest clock (dissertation §6.4.1).",
    peer: leaseWithoutMargin,
    breaks: 'Fresh Reads',
    seeds: 150,
    recipe: EARLY_SUCCESSORS,
    peers: 3,
  },
  {
    name: 'read-before-apply',
    description: 'a read does not wait for the read index',
    source: 'dissertation §6.4',
    rule: 'A server answers a read once its service has applied everything up to the read index (dissertation §6.4).',
    peer: readBeforeApply,
    breaks: 'Fresh Reads',
    seeds: 70,
  },
  {
    name: 'lease-until-step-down',
    description: 'a leader keeps its lease until it steps down',
    source: 'tikv/tikv#964, sofastack/sofa-jraft#34',
    rule: "A lease ends before the followers' promises expire, whether or not the leader has noticed a failure (dissertation §6.4.1).",
    peer: leaseUntilStepDown,
    breaks: 'Read Quorum',
    seeds: 15,
    recipe: EARLY_SUCCESSORS,
    peers: 3,
  },
];
