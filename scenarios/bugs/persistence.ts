/** Planted bugs in persistence and recovery (Raft figure 2). */
import { NONE } from '../../contract/peer.ts';
import { createRaftPeer, raft, standardRules } from '../../raft/index.ts';
import { rewriting, withoutTail, type PlantedBug, type RaftPeer } from './planting.ts';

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

// --- Catalogue ---

export const PERSISTENCE_BUGS: readonly PlantedBug[] = [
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
];
