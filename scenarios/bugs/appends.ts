/** Planted bugs in how followers handle AppendEntries (Raft §5.3). */
import {
  createRaftPeer,
  standardRules,
  raft,
  type AppendEntries,
  type RaftLog,
} from '../../raft/index.ts';
import { rewritingInputs, type PlantedBug } from './planting.ts';

// --- truncates-always ---

/**
 * A follower truncates its log where the request ends, even if nothing conflicts; the Students'
 * Guide to Raft warns about this. A delayed request deletes entries that the follower has
 * acknowledged since. This violates Leader Completeness; Committed Never Truncated detects it
 * first.
 */
export const truncatesAlways = createRaftPeer({ holdsEntry: () => false });

// --- matching-entry-rewritten ---

/**
 * The log ends up correct, but a crash between the two writes loses an acknowledged entry. This
 * violates Leader Completeness; Committed Never Truncated detects it first.
 */
export const matchingEntryRewritten = createRaftPeer({
  holdsEntry: (log, index, term) =>
    index !== log.lastIndex && standardRules.holdsEntry(log, index, term),
});

// --- entries-appended-not-placed ---

/**
 * A follower appends entries to the end of its log instead of at the leader's index. This violates
 * Log Matching when a request is resent with more entries, or when the follower has a divergent
 * tail.
 */
export const entriesAppendedNotPlaced = rewritingInputs(raft, (input, { term, log }) =>
  input.type === 'message' &&
  input.message.type === 'AppendEntries' &&
  input.message.term >= term &&
  addsEntries(log, input.message)
    ? {
        ...input,
        message: { ...input.message, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm },
      }
    : input,
);

/** Whether the request passes the consistency check and its last entry is new. */
function addsEntries(log: RaftLog, request: AppendEntries): boolean {
  const { prevLogIndex, entries } = request;
  const last = entries.at(-1);
  if (last === undefined || !standardRules.matchesPrevious(log, request)) return false;
  return !standardRules.holdsEntry(log, prevLogIndex + entries.length, last.term);
}

// --- previous-term-not-compared ---

/**
 * The check only tests that an entry exists at `prevLogIndex`. New entries are appended to a tail
 * left by another leader, which violates Log Matching.
 */
export const previousTermNotCompared = createRaftPeer({
  matchesPrevious: (log, { prevLogIndex }) => prevLogIndex <= log.lastIndex,
});

// --- unchecked-heartbeat ---

/**
 * A follower accepts the commit index of any request without entries and replies that the logs
 * match. It commits whatever it holds at those indices, which violates State Machine Safety. Effect
 * Ordering detects it first, because the reply acknowledges entries that the follower does not
 * have.
 */
export const uncheckedHeartbeat = createRaftPeer({
  matchesPrevious: (log, request) =>
    request.entries.length === 0 || standardRules.matchesPrevious(log, request),
  commitIndexFrom: (leaderCommit, _lastNewIndex, log) => Math.min(leaderCommit, log.lastIndex),
});

// --- commit-to-end-of-log ---

/**
 * A follower caps the commit index at the end of its log instead of at the last entry that the
 * request confirmed. Entries after that point may differ from the leader's, which violates State
 * Machine Safety.
 */
export const commitToEndOfLog = createRaftPeer({
  commitIndexFrom: (leaderCommit, _lastNewIndex, log) => Math.min(leaderCommit, log.lastIndex),
});

// --- old-leader-obeyed ---

/**
 * A deposed leader overwrites entries that were committed after its term, which violates Leader
 * Completeness.
 */
export const oldLeaderObeyed = createRaftPeer({ isLeaderCurrent: () => true });

// --- Catalogue ---

export const APPEND_BUGS: readonly PlantedBug[] = [
  {
    name: 'truncates-always',
    description: 'a follower truncates its log after every request',
    source: 'ktoso/akka-raft#66, zhebrak/raftos#26, microsoft/CCF#5991',
    rule: "A follower deletes entries only if one of them conflicts with the leader's; a request that ends earlier, perhaps an old one, says nothing about what follows (Raft figure 2, AppendEntries rule 3).",
    peer: truncatesAlways,
    breaks: 'Committed Never Truncated',
    seeds: 4,
  },
  {
    name: 'matching-entry-rewritten',
    description: 'a resent last entry is truncated and rewritten',
    source: 'databendlabs/openraft commit 9540c904',
    rule: 'Entries that are in the log already stay as they are: only conflicting ones are deleted, only new ones appended (Raft figure 2, AppendEntries rules 3 and 4).',
    peer: matchingEntryRewritten,
    breaks: 'Committed Never Truncated',
    seeds: 30,
  },
  {
    name: 'entries-appended-not-placed',
    description: 'new entries always go to the end of the log',
    source: 'zhebrak/raftos#2, willemt/raft#118',
    rule: 'Entries are stored at the indices that the leader gives, starting after prevLogIndex (Raft figure 2, AppendEntries rule 4).',
    peer: entriesAppendedNotPlaced,
    breaks: 'Log Matching',
    seeds: 10,
  },
  {
    name: 'previous-term-not-compared',
    description: 'the consistency check does not compare terms',
    source: 'Raft §5.3',
    rule: 'A follower rejects entries unless its log has an entry at prevLogIndex with term prevLogTerm (Raft §5.3, the consistency check).',
    peer: previousTermNotCompared,
    breaks: 'Log Matching',
    seeds: 20,
  },
  {
    name: 'unchecked-heartbeat',
    description: 'heartbeats skip the consistency check',
    source: "databendlabs/openraft commit 6202138f, Students' Guide to Raft",
    rule: 'A heartbeat is an AppendEntries without entries: it must pass the consistency check before its commit index is used (Raft §5.2, §5.3; figure 2).',
    peer: uncheckedHeartbeat,
    breaks: 'Effect Ordering',
    seeds: 3,
  },
  {
    name: 'commit-to-end-of-log',
    description: 'a follower commits entries it has not matched',
    source: "Raft figure 2, Students' Guide to Raft",
    rule: "A follower's commit index becomes the smaller of leaderCommit and the index of the last *new* entry, up to which its log is known to match (Raft figure 2, AppendEntries rule 5).",
    peer: commitToEndOfLog,
    breaks: 'State Machine Safety',
    seeds: 25,
  },
  {
    name: 'old-leader-obeyed',
    description: 'a follower accepts entries from a stale leader',
    source: 'Raft figure 2',
    rule: 'A request from an older term is rejected (Raft figure 2, AppendEntries rule 1; §5.1).',
    peer: oldLeaderObeyed,
    breaks: 'Stale Messages Ignored',
    seeds: 25,
  },
];
