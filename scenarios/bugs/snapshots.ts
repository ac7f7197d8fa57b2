/** Planted bugs in snapshots and log compaction (Raft §7). */
import { writeEntries } from '../../raft/core/persistence.ts';
import { createRaftPeer, raft, standardRules } from '../../raft/index.ts';
import { COMPACTION } from '../recipes/recipes.ts';
import { withoutTail, alsoWriting, type PlantedBug, type RaftPeer } from './planting.ts';

// --- snapshot-past-applied ---

const compactingAll = createRaftPeer({ mayCompactTo: () => true });

/**
 * The snapshot claims to cover the whole log, but its state is that of the last applied entry. The
 * entries in between count as committed and are never applied. This violates State Machine Safety;
 * Snapshot Truth detects it first.
 */
export const snapshotPastApplied: RaftPeer = {
  ...compactingAll,
  step(config, before, input) {
    if (input.type !== 'snapshot') return compactingAll.step(config, before, input);
    const index = before.log.lastIndex;
    const { state, effects } = compactingAll.step(config, before, { ...input, index });
    const { snapshot } = state;
    if (snapshot === null || index <= before.commitIndex) return { state, effects };
    // Move the service to the index that the snapshot claims.
    return {
      state: { ...state, commitIndex: index },
      effects: [...effects, { type: 'applySnapshot', snapshot }],
    };
  },
};

// --- snapshot-drops-suffix ---

const dropping = createRaftPeer({ keepsSuffix: () => false });

/**
 * The snapshot replaces the whole log, including later entries that a leader may already have
 * counted. This violates Leader Completeness; Acknowledged Kept detects it first.
 */
export const snapshotDropsSuffix: RaftPeer = {
  ...dropping,
  step(config, before, input) {
    const result = dropping.step(config, before, input);
    const installed = result.effects.some(({ type }) => type === 'applySnapshot');
    // The disk keeps the entries after a snapshot unless they are truncated explicitly.
    return installed ? withoutTail(config, result, result.state.log.lastIndex) : result;
  },
};

// --- snapshot-keeps-conflict ---

/**
 * The follower keeps its log although it has a different entry at the snapshot's last index. It
 * then rejects everything after the snapshot, and the leader resends the snapshot forever. This
 * also violates Log Matching, because the retained entries now follow a different entry.
 */
export const snapshotKeepsConflict: RaftPeer = {
  ...raft,
  step(config, before, input) {
    const result = raft.step(config, before, input);
    const installed = result.effects.find((effect) => effect.type === 'applySnapshot');
    if (installed === undefined) return result;
    const { index, term } = installed.snapshot;
    const { log } = before;
    if (log.lastIndex < index || log.termAt(index) === term) return result;
    return alsoWriting(config, result, (turn) => {
      const kept = log.slice(index + 1, log.lastIndex + 1);
      if (kept.length > 0) writeEntries(turn, index, kept);
      turn.state.log = log.compactTo(index);
    });
  },
};

// --- stale-snapshot-installed ---

const takingAll = createRaftPeer({ isSnapshotStale: () => false });

/**
 * A late snapshot truncates the log to the snapshot's last index, while the service keeps its
 * state. Entries acknowledged since then are lost and never resent, which violates Committed Never
 * Truncated. The MIT 6.824 handout says to reject old snapshots; in hashicorp/raft's install path
 * this is an open question.
 */
export const staleSnapshotInstalled: RaftPeer = {
  ...takingAll,
  step(config, before, input) {
    const { state, effects } = takingAll.step(config, before, input);
    const commitIndex = Math.max(before.commitIndex, state.commitIndex);
    return { state: { ...state, commitIndex }, effects };
  },
};

// --- entries-in-place-of-snapshot ---

/**
 * When the next entry to send is the last compacted one, the leader sends entries instead of the
 * snapshot. They start one index later than the request says, which violates Log Matching.
 */
export const entriesInPlaceOfSnapshot = createRaftPeer({
  needsSnapshot: (nextIndex, snapshotIndex) => nextIndex < snapshotIndex,
  // Such a request often names an index whose term neither side knows, which is not a match.
  matchesPrevious: (log, request) =>
    request.prevLogIndex <= log.lastIndex && standardRules.matchesPrevious(log, request),
});

// --- request-below-snapshot-refused ---

const refusing = createRaftPeer({
  matchesPrevious: (log, request) =>
    request.prevLogIndex >= log.snapshotIndex && standardRules.matchesPrevious(log, request),
});

/**
 * A follower treats a request that starts below its snapshot as a conflict, and truncates the log
 * after the snapshot. This violates Leader Completeness; Committed Never Truncated or Acknowledged
 * Kept detects it first.
 */
export const requestBelowSnapshotRefused: RaftPeer = {
  ...refusing,
  step(config, before, input) {
    const result = refusing.step(config, before, input);
    if (input.type !== 'message' || input.message.type !== 'AppendEntries') return result;
    const { term, prevLogIndex } = input.message;
    const { snapshotIndex, lastIndex } = before.log;
    return term >= before.term && prevLogIndex < snapshotIndex && snapshotIndex < lastIndex
      ? withoutTail(config, result, snapshotIndex)
      : result;
  },
};

// --- term-from-snapshot ---

/**
 * The follower adopts the term of the snapshot's last entry. This violates Monotone Term, then
 * Election Safety, because the server votes again in earlier terms.
 */
export const termFromSnapshot: RaftPeer = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    const installed = effects.some(({ type }) => type === 'applySnapshot');
    if (!installed) return { state, effects };
    return { state: { ...state, term: state.log.snapshotTerm }, effects };
  },
};

// --- snapshot-awaited-for-ever ---

/**
 * After sending a snapshot, the leader waits for the reply. If one message is lost, the follower
 * receives only heartbeats from this leader and never catches up.
 */
export const snapshotAwaitedForEver = createRaftPeer({ resendsSnapshot: () => false });

// --- Catalogue ---

export const SNAPSHOT_BUGS: readonly PlantedBug[] = [
  {
    name: 'snapshot-past-applied',
    description: 'a snapshot covers unapplied entries',
    source: 'Raft §7',
    rule: 'A snapshot replaces *committed* entries that have been applied (Raft §7).',
    peer: snapshotPastApplied,
    breaks: 'Snapshot Truth',
    seeds: 10,
  },
  {
    name: 'snapshot-drops-suffix',
    description: 'installing a snapshot discards later entries',
    source: 'Raft figure 13',
    rule: 'If the log holds the last entry that a snapshot covers, the entries after it are kept (Raft figure 13, InstallSnapshot rule 6).',
    peer: snapshotDropsSuffix,
    breaks: 'Acknowledged Kept',
    seeds: 20,
    recipe: COMPACTION,
  },
  {
    name: 'snapshot-keeps-conflict',
    description: 'installing a snapshot keeps a conflicting log',
    source: 'hashicorp/raft#697',
    rule: 'If the log holds another entry at the end of a snapshot, the entire log is discarded (Raft figure 13, InstallSnapshot rule 7).',
    peer: snapshotKeepsConflict,
    breaks: 'Log Matching',
    seeds: 5,
    recipe: COMPACTION,
  },
  {
    name: 'stale-snapshot-installed',
    description: 'a stale snapshot rolls the log back',
    source: "hashicorp/raft, handout of MIT's 6.824 lab",
    rule: 'A snapshot that covers only entries already committed on this server adds nothing: the entries after it must be kept (Raft §7).',
    peer: staleSnapshotInstalled,
    breaks: 'Committed Never Truncated',
    seeds: 4,
    recipe: COMPACTION,
  },
  {
    name: 'entries-in-place-of-snapshot',
    description: 'a leader sends entries when a snapshot is needed',
    source: 'willemt/raft#118, RedisLabs/raft#47',
    rule: 'A leader that has discarded the next entry to send sends its snapshot (Raft §7).',
    peer: entriesInPlaceOfSnapshot,
    breaks: 'Log Matching',
    seeds: 50,
    recipe: COMPACTION,
  },
  {
    name: 'request-below-snapshot-refused',
    description: 'a request below the snapshot truncates the log',
    source: 'databendlabs/openraft commits 44381b0c, 71a290cd',
    rule: 'What a snapshot covers is committed, so it matches: a request that begins below it conflicts with nothing (Raft §7, §5.3).',
    peer: requestBelowSnapshotRefused,
    breaks: 'Committed Never Truncated',
    seeds: 45,
  },
  {
    name: 'term-from-snapshot',
    description: 'installing a snapshot lowers the current term',
    source: 'willemt/raft#118',
    rule: 'currentTerm increases monotonically; lastIncludedTerm is the term of an entry (Raft figure 2; figure 13).',
    peer: termFromSnapshot,
    breaks: 'Monotone Term',
    seeds: 10,
  },
  {
    name: 'snapshot-awaited-for-ever',
    description: 'a leader never resends a lost snapshot',
    source: 'canonical/raft commit 652e8aa',
    rule: 'A leader retries a request until it gets a reply; InstallSnapshot can be lost like any other message (Raft §5.3, §5.5).',
    peer: snapshotAwaitedForEver,
    breaks: 'Liveness After Heal',
    seeds: 40,
  },
];
