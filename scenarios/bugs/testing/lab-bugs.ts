/**
 * The bugs that the tests of the 6.824 lab must find. Most are planted only for those tests, because
 * they violate no invariant or a subtler variant is planted for the simulator.
 */
import { createRaftPeer, raft } from '../../../raft/index.ts';
import {
  rewriting,
  rewritingInputs,
  configured,
  withoutTail,
  alsoWriting,
  type RaftPeer,
} from '../planting.ts';
import { NONE, type Snapshot, type Peer } from '../../../contract/peer.ts';
import { writeEntries, writeCompaction } from '../../../raft/core/persistence.ts';
import { PLANTED_BUGS, type PlantedBug } from '../index.ts';
import { FLUSH_TIMER } from '../../../raft/core/timers.ts';
import { commitByCounting } from '../commitment.ts';

export interface LabBug extends Pick<PlantedBug, 'name' | 'description' | 'source' | 'peer'> {
  readonly lab: LabFinding;
}

/** The 6.824 lab tests whose own checks fail because of a bug. */
export interface LabFinding {
  /** The tests that target this kind of bug. Others may fail too. */
  readonly tests: readonly `Test${string}2${'A' | 'B' | 'C' | 'D'}`[];
  /**
   * Any this many consecutive seeds include one with which the test fails (measured over 60 seeds).
   */
  readonly seeds: number;
  /** The invariants, if any, that are violated in the same runs no later than the test fails. */
  readonly properties: readonly string[];
  /** A variant of the peer for the lab, if its network rarely exposes the bug otherwise. */
  readonly peer?: Peer;
}

/**
 * Wraps `peer` so that new entries wait until the next heartbeat is answered. This is not a bug; it
 * widens the window for other bugs.
 */
export function sendingWithHeartbeats(peer: RaftPeer): RaftPeer {
  return rewriting(peer, (effect) =>
    effect.type === 'setTimer' && effect.timer === FLUSH_TIMER ? [] : effect,
  );
}

// --- stale-vote-reply ---

/**
 * The reply carries the term that the voter had before it processed the request. The candidate
 * discards every vote as stale, so no leader is ever elected.
 */
const staleVoteReply = rewriting(raft, (effect, { term }) =>
  effect.type === 'send' && effect.message.type === 'RequestVoteReply'
    ? [{ ...effect, message: { ...effect.message, term } }]
    : [effect],
);

// --- any-candidate ---

/**
 * A server that missed committed entries is elected and overwrites them, which violates Leader
 * Completeness.
 */
const anyCandidate = createRaftPeer({ isLogUpToDate: () => true });

// --- half-quorum ---

/**
 * The quorum is half of the servers, rounded down, which is wrong for every size (Tarantool's
 * default quorum was one). Each of three servers elects itself, which violates Leader Completeness.
 * Compare `half-a-quorum`, which rounds up.
 */
export const halfQuorum = createRaftPeer({ quorumSize: (peers) => peers >> 1 });

// --- one-vote-too-many ---

/**
 * A candidate needs more than n/2 + 1 votes instead of more than n/2. This goes unnoticed while all
 * servers are up. With as many failures as Raft tolerates, no leader is elected.
 */
const oneVoteTooMany = createRaftPeer({ quorumSize: (peers) => (peers >> 1) + 2 });

// --- deaf-leader ---

/**
 * A leader that was partitioned away never steps down when it returns. It also ignores the new
 * leader's entries, so its log never catches up.
 */
const deafLeader = rewritingInputs(raft, (input, { role, term }) =>
  role === 'leader' && input.type === 'message' && input.message.term > term ? null : input,
);

// --- kept-tail ---

/**
 * A follower assumes that any entry at an index matches the leader's, without comparing terms. This
 * violates Log Matching, then State Machine Safety.
 */
const keptTail = createRaftPeer({
  holdsEntry: (log, index) => index <= log.lastIndex,
});

// --- no-retreat ---

/**
 * A follower that missed entries never receives them. It does not start an election either, because
 * it keeps hearing from the leader.
 */
const noRetreat = rewritingInputs(raft, (input) =>
  input.type === 'message' &&
  input.message.type === 'AppendEntriesReply' &&
  input.message.rejectedIndex > 0
    ? null
    : input,
);

// --- slow-backtracking ---

const oneByOne = createRaftPeer({ nextIndexAfterConflict: (_log, reply) => reply.rejectedIndex });

const withHeartbeats = rewriting(oneByOne, (effect, _before, input) =>
  input.type === 'message' &&
  input.message.type === 'AppendEntriesReply' &&
  input.message.rejectedIndex > 0 &&
  effect.type === 'send'
    ? []
    : [effect],
);

/**
 * With five heartbeats per second, a follower that differs in many entries takes so long to catch
 * up that the cluster appears to be down (hashicorp/raft took ten seconds per step). No invariant
 * is violated.
 */
const slowBacktracking = configured(withHeartbeats, () => ({ heartbeatUs: 200_000 }));

// --- entry-by-entry ---

/**
 * No invariant is violated. Reordering makes it expensive: a message that arrives early is
 * rejected, and each rejection makes the leader resend all later entries.
 */
const entryByEntry = configured(raft, () => ({ maxEntriesPerMessage: 1 }));

// --- sent-twice ---

/**
 * The usual cause is two independent replication paths, one triggered by proposals and one by a
 * timer. Followers ignore duplicates, so no invariant is violated, but traffic doubles.
 */
const sentTwice = rewriting(raft, (effect) =>
  effect.type === 'send' &&
  effect.message.type === 'AppendEntries' &&
  effect.message.entries.length > 0
    ? [effect, effect]
    : [effect],
);

// --- hasty-heartbeats ---

/** The MIT 6.824 lab allows ten per second. This violates only Economy After Heal. */
export const hastyHeartbeats = configured(raft, () => ({ heartbeatUs: 10_000 }));

// --- commit-one-short ---

/**
 * The leader of a three-server cluster commits alone, and the next election violates Leader
 * Completeness. (In async-raft the same off-by-one error affected reads.)
 */
const commitOneShort = createRaftPeer({
  quorumMatchIndex: (ascending) => ascending[Math.ceil(ascending.length / 2)]!,
});

// --- same-index ---

/**
 * The original bug read the last index outside the lock. Each command overwrites the previous one,
 * although all are reported as accepted. This violates Leader Append-Only.
 */
const sameIndex: RaftPeer = {
  ...raft,
  step(config, state, input) {
    const { role, log } = state;
    if (input.type !== 'propose' || role !== 'leader' || !state.flushPending) {
      return raft.step(config, state, input);
    }
    // An earlier command of this instant is still unsent. Forget it, as a stale read would.
    const before = { ...state, log: log.truncateAfter(log.lastIndex - 1) };
    return raft.step(config, before, input);
  },
};

// --- index-from-zero ---

/**
 * The service counts from 1, so a caller that waits for the returned index sees another command
 * there, before its own has been applied.
 */
const indexFromZero = rewriting(raft, (effect) =>
  effect.type === 'proposalAccepted' ? [{ ...effect, index: effect.index - 1 }] : [effect],
);

// --- log-forgotten ---

/**
 * A restarted server has only its snapshot and has forgotten what it acknowledged. This violates
 * Leader Completeness as soon as it votes.
 */
const logForgotten: RaftPeer = {
  ...raft,
  init(config, durable) {
    const result = raft.init(config, durable);
    if (durable.entries.length === 0) return result;
    return withoutTail(config, result, result.state.log.snapshotIndex);
  },
};

// --- term-forgotten ---

/**
 * Only the log is persisted. Restarted servers elect a leader in a term that was already used, and
 * its entries are later overwritten by older ones. This violates Leader Completeness.
 */
const termForgotten: RaftPeer = {
  ...raft,
  init: (config, durable) => raft.init(config, { ...durable, term: 0, votedFor: NONE }),
};

// --- tail-misplaced ---

/**
 * A server that restarts with a snapshot places the following entries one index too low and loses
 * the first. This violates Log Matching. Persistence tests without snapshots pass.
 */
const tailMisplaced: RaftPeer = {
  ...raft,
  init(config, durable) {
    const result = raft.init(config, durable);
    const { snapshot, entries } = durable;
    if (snapshot === null) return result;
    return alsoWriting(config, result, (turn) =>
      writeEntries(turn, snapshot.index, entries.slice(1)),
    );
  },
};

// --- snapshot-erased ---

const ERASED = new Uint8Array();

/**
 * A restarted server does not load its snapshot, so its next write replaces the snapshot with an
 * empty one. The first restart succeeds; the second finds a log whose prefix is gone. The lab added
 * a test for this in 2023, when its persister began to store state and snapshot together.
 */
const snapshotErased: RaftPeer = {
  ...raft,
  init(config, durable) {
    const { snapshot } = durable;
    if (snapshot === null) return raft.init(config, durable);
    const data = Object.assign({}, snapshot.data, { content: ERASED });
    return raft.init(config, { ...durable, snapshot: { ...snapshot, data } });
  },
  step(config, state, input) {
    const result = raft.step(config, state, input);
    const { snapshot } = result.state;
    const stores = result.effects.some(({ type }) => type === 'appendEntries');
    if (!stores || snapshot === null || !isErased(snapshot)) return result;
    return alsoWriting(config, result, (turn) => writeCompaction(turn, snapshot));
  },
};

function isErased({ data }: Snapshot): boolean {
  return typeof data === 'object' && data !== null && 'content' in data && data.content === ERASED;
}

// --- replays-all ---

/**
 * A restarted server applies its whole log. The tail may exist only on that server, so this
 * violates State Machine Safety.
 */
const replaysAll: RaftPeer = {
  ...raft,
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    const { entries } = durable;
    if (entries.length === 0) return { state, effects };
    const first = state.commitIndex + 1;
    return {
      state: { ...state, commitIndex: state.log.lastIndex },
      effects: [...effects, { type: 'apply', first, entries }],
    };
  },
};

// --- late-snapshot ---

const replacingLog = createRaftPeer({ isSnapshotStale: () => false, keepsSuffix: () => false });

const sendingTwice = rewriting(replacingLog, (effect) =>
  effect.type === 'send' && effect.message.type === 'InstallSnapshot' ? [effect, effect] : [effect],
);

/**
 * A late snapshot truncates the log to the snapshot's last index, while the service keeps its
 * state. Leaders send each snapshot twice so that late ones occur. The follower loses the entries
 * that it has acknowledged since, and the leader never resends them.
 */
const lateSnapshot: RaftPeer = {
  ...sendingTwice,
  step(config, before, input) {
    const { state, effects } = sendingTwice.step(config, before, input);
    if (!effects.some(({ type }) => type === 'applySnapshot')) return { state, effects };
    const commitIndex = Math.max(before.commitIndex, state.commitIndex);
    // The disk keeps the entries after a matching snapshot unless they are truncated explicitly.
    return withoutTail(config, { state: { ...state, commitIndex }, effects }, state.log.lastIndex);
  },
};

// --- never-compacts ---

/** No invariant is violated, but the log grows until the disk is full. */
const neverCompacts = createRaftPeer({ mayCompactTo: () => false });

// --- Catalogue ---

export const LAB_ONLY_BUGS: readonly LabBug[] = [
  {
    name: 'stale-vote-reply',
    description: "vote replies carry the voter's previous term",
    source: 'nats-io/nats-server#5021',
    peer: staleVoteReply,
    lab: { tests: ['TestInitialElection2A'], seeds: 1, properties: ['Vote Once'] },
  },
  {
    name: 'any-candidate',
    description: "voters ignore the candidate's log",
    source: 'ktoso/akka-raft#30, ktoso/akka-raft#51, jgroups-extras/jgroups-raft#14',
    peer: anyCandidate,
    lab: {
      tests: ['TestPersist22C', 'TestReliableChurn2C', 'TestUnreliableChurn2C'],
      seeds: 4,
      properties: ['Election Restriction'],
    },
  },
  {
    name: 'half-quorum',
    description: 'the quorum is n/2 rounded down (1 of 3)',
    source: 'hashicorp/raft commits 2f6d47a, 04965cc; tarantool/doc#1541',
    peer: halfQuorum,
    lab: { tests: ['TestReElection2A'], seeds: 1, properties: ['Elected By Majority'] },
  },
  {
    name: 'one-vote-too-many',
    description: 'a candidate needs a majority plus one',
    source: 'chapin666/simple-raft#1',
    peer: oneVoteTooMany,
    lab: { tests: ['TestManyElections2A'], seeds: 1, properties: [] },
  },
  {
    name: 'deaf-leader',
    description: 'a leader ignores messages with a higher term',
    source: 'deventlab/d-engine#39',
    peer: deafLeader,
    lab: {
      tests: ['TestReElection2A', 'TestFailAgree2B', 'TestRejoin2B'],
      seeds: 5,
      properties: [],
    },
  },
  {
    name: 'kept-tail',
    description: 'a follower keeps conflicting entries',
    source: 'mofa-org/mofa#1151, tikv/raft-rs#428',
    peer: keptTail,
    lab: {
      tests: ['TestFailNoAgree2B', 'TestRejoin2B', 'TestBackup2B', 'TestPersist22C'],
      seeds: 3,
      properties: ['Log Matching', 'State Machine Safety'],
    },
  },
  {
    name: 'no-retreat',
    description: 'a rejected request is retried at the same index',
    source: 'cloud-software-foundation/c5#47, Hoverbear/old-raft-rs#97',
    peer: noRetreat,
    lab: { tests: ['TestFailAgree2B', 'TestUnreliableAgree2C'], seeds: 1, properties: [] },
  },
  {
    name: 'slow-backtracking',
    description: 'the leader backs up one entry per heartbeat',
    source: 'hashicorp/raft#73, etcd-io/etcd#2002',
    peer: slowBacktracking,
    lab: {
      tests: ['TestBackup2B', 'TestUnreliableAgree2C', 'TestFigure8Unreliable2C'],
      seeds: 1,
      properties: [],
    },
  },
  {
    name: 'entry-by-entry',
    description: 'every entry is sent in a separate message',
    source: 'jgroups-extras/jgroups-raft#116, qdrant/qdrant#1519',
    peer: entryByEntry,
    lab: { tests: ['TestCount2B'], seeds: 1, properties: [] },
  },
  {
    name: 'sent-twice',
    description: 'entries are sent twice',
    source: 'deventlab/d-engine#48',
    peer: sentTwice,
    lab: { tests: ['TestRPCBytes2B'], seeds: 1, properties: [] },
  },
  {
    name: 'hasty-heartbeats',
    description: 'a leader sends 100 heartbeats per second',
    source: "handout of MIT's 6.824 lab, willemt/raft#88",
    peer: hastyHeartbeats,
    lab: { tests: ['TestCount2B'], seeds: 1, properties: [] },
  },
  {
    name: 'commit-one-short',
    description: 'a majority minus one can commit',
    source: 'databendlabs/openraft#1802, async-raft/async-raft#143',
    peer: commitOneShort,
    lab: {
      tests: ['TestFollowerFailure2B', 'TestLeaderFailure2B', 'TestFailNoAgree2B'],
      seeds: 1,
      properties: ['Commit Durability'],
    },
  },
  {
    name: 'same-index',
    description: 'concurrent commands get the same index',
    source: 'eraft-io/eraft#197',
    peer: sameIndex,
    lab: {
      tests: ['TestConcurrentStarts2B', 'TestCount2B'],
      seeds: 1,
      properties: ['Log Matching'],
    },
  },
  {
    name: 'index-from-zero',
    description: 'a proposal returns a zero-based index',
    source: 'ktoso/akka-raft#37',
    peer: indexFromZero,
    lab: { tests: ['TestBasicAgree2B'], seeds: 1, properties: ['Effect Consistency'] },
  },
  {
    name: 'log-forgotten',
    description: 'the log is kept in memory only',
    source: 'databendlabs/openraft#1535, KanishJebaMathewM/Truxify#10679',
    peer: logForgotten,
    lab: {
      tests: ['TestPersist12C', 'TestPersist22C', 'TestPersist32C', 'TestSnapshotAllCrash2D'],
      seeds: 1,
      properties: ['Restart Truth'],
    },
  },
  {
    name: 'term-forgotten',
    description: 'term and vote are kept in memory only',
    source: 'bakwc/PySyncObj#201, camunda/camunda#19290, wenweihu86/raft-java#57',
    peer: termForgotten,
    lab: { tests: ['TestPersist22C'], seeds: 1, properties: ['Restart Truth'] },
  },
  {
    name: 'tail-misplaced',
    description: 'recovery shifts the log after a snapshot by one',
    source: 'canonical/raft#149, redpanda-data/redpanda#1990',
    peer: tailMisplaced,
    lab: {
      tests: [
        'TestSnapshotInstallCrash2D',
        'TestSnapshotInstallUnCrash2D',
        'TestSnapshotAllCrash2D',
      ],
      seeds: 2,
      properties: ['Restart Truth'],
    },
  },
  {
    name: 'snapshot-erased',
    description: 'the next write after a restart erases the snapshot',
    source: "MIT's 6.5840 lab of 2023, fluree/raft#6",
    peer: snapshotErased,
    lab: { tests: ['TestSnapshotInit2D'], seeds: 1, properties: [] },
  },
  {
    name: 'replays-all',
    description: 'a restart applies uncommitted entries',
    source: 'goraft/raft#69',
    peer: replaysAll,
    lab: { tests: ['TestFigure82C'], seeds: 2, properties: ['State Machine Safety'] },
  },
  {
    name: 'late-snapshot',
    description: 'a duplicated snapshot replaces the whole log',
    source: 'etcd-io/etcd#1763; Raft figure 13, rule 6',
    peer: lateSnapshot,
    lab: {
      tests: [
        'TestSnapshotInstall2D',
        'TestSnapshotInstallUnreliable2D',
        'TestSnapshotInstallUnCrash2D',
      ],
      seeds: 3,
      properties: ['Committed Never Truncated'],
    },
  },
  {
    name: 'never-compacts',
    description: 'the log is not compacted after a snapshot',
    source: 'openbao/openbao#3342, matrixarkai/TemporalStore#104',
    peer: neverCompacts,
    lab: { tests: ['TestSnapshotBasic2D'], seeds: 1, properties: [] },
  },
];

/** The bugs of the simulator's catalogue that the lab's tests are known to find too. */
const FINDINGS: Readonly<Record<string, LabFinding>> = {
  'vote-kept-in-new-term': {
    tests: ['TestReElection2A', 'TestManyElections2A', 'TestLeaderFailure2B'],
    seeds: 1,
    properties: [],
  },
  'truncates-always': {
    tests: ['TestUnreliableAgree2C', 'TestUnreliableChurn2C'],
    seeds: 6,
    properties: ['Committed Never Truncated', 'Commit Durability', 'Acknowledged Kept'],
  },
  'unchecked-heartbeat': {
    tests: ['TestUnreliableAgree2C', 'TestFigure8Unreliable2C', 'TestUnreliableChurn2C'],
    seeds: 1,
    properties: ['Effect Ordering', 'State Machine Safety'],
  },
  'commit-to-end-of-log': {
    tests: ['TestRejoin2B', 'TestPersist22C'],
    seeds: 5,
    properties: ['State Machine Safety'],
  },
  'match-from-own-log': {
    tests: ['TestRejoin2B', 'TestUnreliableAgree2C', 'TestFigure8Unreliable2C'],
    seeds: 3,
    properties: ['Match Truth'],
  },
  'commit-by-counting': {
    tests: ['TestFigure82C'],
    seeds: 2,
    properties: ['Commit Own Term'],
    peer: sendingWithHeartbeats(commitByCounting),
  },
  'tail-forgotten': {
    tests: ['TestPersist32C', 'TestSnapshotAllCrash2D'],
    seeds: 1,
    properties: ['Restart Truth'],
  },
  'snapshot-awaited-for-ever': {
    tests: [
      'TestSnapshotInstall2D',
      'TestSnapshotInstallUnreliable2D',
      'TestSnapshotInstallUnCrash2D',
    ],
    seeds: 1,
    properties: [],
  },
};

export const LAB_BUGS: readonly LabBug[] = [
  ...Object.entries(FINDINGS).map(([name, lab]) => ({
    ...PLANTED_BUGS.find((bug) => bug.name === name)!,
    lab,
  })),
  ...LAB_ONLY_BUGS,
];
