/** Planted bugs in persistence and recovery (Raft figure 2). */
import { NONE, type Snapshot } from '../../contract/peer.ts';
import { writeEntries, writeCompaction } from '../../raft/core/persistence.ts';
import { createRaftPeer, raft, standardRules } from '../../raft/index.ts';
import {
  rewriting,
  withoutTail,
  alsoWriting,
  type CatalogueEntry,
  type RaftPeer,
} from './planting.ts';

// --- forgotten-vote ---

/**
 * The term is persisted but the vote is not, so a server that restarts can vote twice in one term.
 * This violates Election Safety after a crash; Effect Ordering and Vote Once detect it first.
 */
export const forgottenVote = createRaftPeer({
  mustSaveHardState: (saved, term) => term !== saved.term,
});

// --- early-vote ---

/**
 * If a crash loses the write, the server can vote again in the same term. This violates Election
 * Safety; Effect Ordering detects it first.
 */
export const earlyVote = rewriting(raft, (effect) =>
  effect.type === 'send' && effect.message.type === 'RequestVoteReply'
    ? { ...effect, requires: 0 }
    : effect,
);

// --- early-ack ---

/**
 * This happens wherever an fsync is missing, late or ignored. A crash that loses the write violates
 * Leader Completeness. Effect Ordering detects it first, because the acknowledgement claims more
 * than the disk holds.
 */
export const earlyAck = rewriting(raft, (effect) =>
  effect.type === 'send' && effect.message.type === 'AppendEntriesReply'
    ? { ...effect, requires: 0 }
    : effect,
);

// --- term-not-saved ---

/**
 * A term that a server only learns from a message stays in memory. After a restart, the server
 * follows an older leader and truncates entries that it acknowledged to a newer one. This violates
 * Leader Completeness; Effect Ordering detects it first.
 */
export const termNotSaved = createRaftPeer({
  mustSaveHardState: (saved, term, votedFor) =>
    votedFor !== NONE && standardRules.mustSaveHardState(saved, term, votedFor),
});

// --- own-unwritten-entries-counted ---

/**
 * The leader counts itself toward the majority for entries that are not yet on its disk (in
 * openraft, a new leader's blank entry; in etcd, with a single voter). A crash that loses the write
 * violates Leader Completeness; Commit Durability detects it first.
 */
export const ownUnwrittenEntriesCounted: RaftPeer = {
  ...raft,
  step(config, before, input) {
    const own = before.progress?.[config.id] ?? null;
    if (before.progress === null || own === null) return raft.step(config, before, input);
    const counted = { ...own, matchIndex: before.log.lastIndex };
    const progress = before.progress.with(config.id, counted);
    const { state, effects } = raft.step(config, { ...before, progress }, input);
    if (state.progress?.[config.id] !== counted) return { state, effects };
    // Restore the leader's own progress, so that only the counting is wrong.
    return { state: { ...state, progress: state.progress.with(config.id, own) }, effects };
  },
};

// --- tail-forgotten ---

/**
 * Every restart loses an entry that may have been acknowledged (the original recovery stopped at
 * the first unreadable record). This violates Leader Completeness; Restart Truth detects it first.
 */
export const tailForgotten: RaftPeer = {
  ...raft,
  init(config, durable) {
    const result = raft.init(config, durable);
    if (durable.entries.length === 0) return result;
    return withoutTail(config, result, result.state.log.lastIndex - 1);
  },
};

// --- wiped-disk ---

/**
 * A server restarts with an empty disk under its old identity; only snapshots, stored elsewhere,
 * survive. It votes again, without the entries that it acknowledged. This violates Election Safety
 * and Leader Completeness; Restart Truth detects it first.
 */
export const wipedDisk: RaftPeer = {
  ...raft,
  init(config, { snapshot, entries }) {
    const result = raft.init(config, { term: 0, votedFor: NONE, snapshot, entries: [] });
    // The simulated disk still holds the log, so erase it there too.
    return entries.length === 0 ? result : withoutTail(config, result, snapshot?.index ?? 0);
  },
};

// --- log-forgotten ---

/**
 * A restarted server has only its snapshot and has forgotten what it acknowledged. This violates
 * Leader Completeness as soon as it votes.
 */
export const logForgotten: RaftPeer = {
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
export const termForgotten: RaftPeer = {
  ...raft,
  init: (config, durable) => raft.init(config, { ...durable, term: 0, votedFor: NONE }),
};

// --- tail-misplaced ---

/**
 * A server that restarts with a snapshot places the following entries one index too low and loses
 * the first. This violates Log Matching. Persistence tests without snapshots pass.
 */
export const tailMisplaced: RaftPeer = {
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
export const snapshotErased: RaftPeer = {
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
export const replaysAll: RaftPeer = {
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

// --- Catalogue ---

export const PERSISTENCE_BUGS: readonly CatalogueEntry[] = [
  {
    name: 'forgotten-vote',
    description: 'the vote is not written to disk',
    source: 'ktoso/akka-raft#62',
    rule: 'votedFor is updated on stable storage before a server responds (Raft figure 2, persistent state).',
    peer: forgottenVote,
    breaks: 'Effect Ordering',
    seeds: 4,
  },
  {
    name: 'early-vote',
    description: 'votes are sent before they are on disk',
    source: 'ktoso/akka-raft#62, Raft figure 2',
    rule: 'Term and vote are updated on stable storage *before* a server responds (Raft figure 2, persistent state).',
    peer: earlyVote,
    breaks: 'Effect Ordering',
    seeds: 3,
  },
  {
    name: 'early-ack',
    description: 'entries are acknowledged before they are on disk',
    source: 'Raft figure 2',
    rule: 'Log entries are updated on stable storage *before* a server responds (Raft figure 2, persistent state).',
    peer: earlyAck,
    breaks: 'Effect Ordering',
    seeds: 3,
  },
  {
    name: 'term-not-saved',
    description: 'the term is persisted only with a vote',
    source: 'Raft figure 2',
    rule: 'currentTerm is updated on stable storage before a server responds to *any* request (Raft figure 2, persistent state).',
    peer: termNotSaved,
    breaks: 'Effect Ordering',
    seeds: 3,
  },
  {
    name: 'own-unwritten-entries-counted',
    description: 'a leader counts its own unwritten entries',
    source: 'databendlabs/openraft commit a9f696a9, etcd-io/etcd#14370',
    rule: 'An entry is committed when a majority holds it safely; the leader may be one of them only once its own copy is on stable storage (Raft §5.3; dissertation §10.2.1).',
    peer: ownUnwrittenEntriesCounted,
    breaks: 'Commit Durability',
    seeds: 10,
  },
  {
    name: 'tail-forgotten',
    description: 'recovery drops the last log entry',
    source: 'rabbitmq/ra#283',
    rule: 'The log is persistent: a server that restarts has every entry that it has acknowledged (Raft figure 2, persistent state).',
    peer: tailForgotten,
    breaks: 'Restart Truth',
    seeds: 10,
    lab: {
      tests: ['TestPersist32C', 'TestSnapshotAllCrash2D'],
      seeds: 1,
      properties: ['Restart Truth'],
    },
  },
  {
    name: 'wiped-disk',
    description: 'a restart loses everything except the snapshot',
    source: 'nats-io/nats-server#7038, cockroachdb/cockroach#756, rethinkdb/rethinkdb#5289',
    rule: 'Term, vote and log survive restarts (Raft figure 2, persistent state). A server that has lost them must rejoin as a new server through a membership change.',
    peer: wipedDisk,
    breaks: 'Restart Truth',
    seeds: 10,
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
];
