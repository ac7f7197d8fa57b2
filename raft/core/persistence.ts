/**
 * Persist before sending (Raft figure 2). Every write gets the next token, and every message names
 * the write that it waits for.
 *
 * Term and vote are written just before the step's next write or send. So nothing that depends on
 * them can overtake them, and changing both in one step costs one write. This peer does not handle
 * disk errors: a write either becomes durable or is lost in a crash.
 */
import type { LogEntry, PeerId, Snapshot, WriteToken } from '../../contract/peer.ts';
import { indexStoredBy, withoutWrites, withWrite } from '../log/pending-writes.ts';
import type { RaftMessage } from '../messages/messages.ts';
import { assert } from './assert.ts';
import { followLog } from './membership.ts';
import type { Draft } from './state.ts';
import type { Turn } from './turn.ts';

/** Writes term and vote if they have changed since they were last written. */
export function saveHardState(turn: Turn): void {
  const { state, rules } = turn;
  const { term, votedFor } = state;
  assert(term >= turn.saved.term, 'Raft figure 2: currentTerm increases monotonically');
  if (!rules.mustSaveHardState(turn.saved, term, votedFor)) return;
  const token = nextToken(state);
  state.hardStateToken = token;
  turn.saved = { term, votedFor };
  turn.effects.push({ type: 'saveHardState', token, term, votedFor });
}

/** Replaces the log after index `after` with `entries` (at least one), in memory and on disk. */
export function writeEntries(turn: Turn, after: number, entries: readonly LogEntry[]): void {
  saveHardState(turn);
  const { state } = turn;
  assert(after <= state.log.lastIndex, 'Raft §5.3: a log has no holes');
  assert(after >= state.log.snapshotIndex, 'Raft §7: what a snapshot covers is not rewritten');
  const token = nextToken(state);
  state.log = state.log.truncateAfter(after).append(entries);
  noteLogWrite(state, token, after);
  followLog(turn, after, entries);
  turn.effects.push({ type: 'appendEntries', token, after, entries });
}

/** Stores a snapshot that covers a prefix of the existing log. */
export function writeCompaction(turn: Turn, snapshot: Snapshot): void {
  saveHardState(turn);
  const { state } = turn;
  assert(
    state.log.termAt(snapshot.index) === snapshot.term,
    'Raft §7: compaction replaces a prefix of the log by a snapshot of it',
  );
  const token = nextToken(state);
  state.log = state.log.compactTo(snapshot.index);
  state.snapshot = snapshot;
  turn.effects.push({ type: 'saveSnapshot', token, snapshot });
}

/** Stores a snapshot that replaces the whole log. The old log agrees with it up to `agreeing`. */
export function writeReplacement(
  turn: Turn,
  snapshot: Snapshot,
  agreeing: number,
  log: Draft['log'],
): void {
  saveHardState(turn);
  const { state } = turn;
  assert(log.lastIndex === snapshot.index, 'Raft figure 13, rule 7: the entire log is discarded');
  const token = nextToken(state);
  state.log = log;
  state.snapshot = snapshot;
  noteLogWrite(state, token, agreeing);
  turn.effects.push({ type: 'saveSnapshot', token, snapshot });
}

/** Sends a message once all earlier writes are durable. Only leaders' requests skip this wait. */
export function sendAfterWrites(turn: Turn, to: PeerId, message: RaftMessage): void {
  saveHardState(turn);
  send(turn, to, message, turn.state.lastToken);
}

/**
 * Sends a leader's request once its term is durable. The request need not wait for the leader's own
 * copy of the entries, because that copy counts towards a commit only when it is durable
 * (Dissertation §10.2.1).
 */
export function sendAsLeader(turn: Turn, to: PeerId, message: RaftMessage): void {
  send(turn, to, message, turn.state.hardStateToken);
}

/** Records that the writes up to `token` are durable. */
export function noteDurable(state: Draft, token: WriteToken): void {
  assert(token <= state.lastToken, 'Raft figure 2: only what was written becomes durable');
  if (token <= state.durableToken) return;
  state.durableToken = token;
  if (state.pendingWrites.length === 0) return;
  state.stableIndex = Math.max(state.stableIndex, indexStoredBy(state.pendingWrites, token));
  state.pendingWrites = withoutWrites(state.pendingWrites, token);
}

function nextToken(state: Draft): WriteToken {
  state.lastToken += 1;
  return state.lastToken;
}

function noteLogWrite(state: Draft, token: WriteToken, after: number): void {
  state.stableIndex = Math.min(state.stableIndex, after);
  state.pendingWrites = withWrite(state.pendingWrites, token, after, state.log.lastIndex);
}

function send(turn: Turn, to: PeerId, message: RaftMessage, waitsFor: WriteToken): void {
  const requires = waitsFor > turn.state.durableToken ? waitsFor : 0;
  turn.effects.push({ type: 'send', to, message, requires });
}
