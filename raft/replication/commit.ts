/**
 * Commits entries and passes each to the service once, in order (Raft §5.3, §5.4.2). The service
 * applies them asynchronously and reports when it is done.
 */
import type { PeerId } from '../../contract/peer.ts';
import { assert } from '../core/assert.ts';
import { isHeldBack } from '../core/lease-guard.ts';
import { startGuardTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';

/** Raises the commit index to `index`. A lower index is ignored. */
export function commitUpTo(turn: Turn, index: number): void {
  const { state } = turn;
  if (index <= state.commitIndex) return;
  assert(index <= state.log.lastIndex, 'Raft figure 2: what is committed here is in the log');
  const first = state.commitIndex + 1;
  state.commitIndex = index;
  turn.effects.push({ type: 'apply', first, entries: state.log.slice(first, index + 1) });
}

/**
 * Commits the highest index that a majority holds durably, if that entry is from the leader's own
 * term (Raft §5.4.2).
 */
export function commitByCounting(turn: Turn): void {
  const { state, rules, config } = turn;
  const { progress } = state;
  if (progress === null) return;
  assert(state.role === 'leader', 'Raft figure 2: only leaders commit by counting');
  const groups = rules.groupsToCommit(state.configuration, config.id);
  let index = rules.quorumMatchIndex(ascendingMatches(groups[0]!, progress));
  for (let i = 1; i < groups.length; i++) {
    index = Math.min(index, rules.quorumMatchIndex(ascendingMatches(groups[i]!, progress)));
  }
  if (index <= state.commitIndex || isHeldBack(turn)) return;
  if (rules.mayCommitByCounting(state.log.termAt(index), state.term)) commitUpTo(turn, index);
}

/** Commits if the inherited lease has expired, and otherwise waits another heartbeat interval. */
export function onGuardTimeout(turn: Turn): void {
  const { state } = turn;
  if (isHeldBack(turn)) {
    startGuardTimer(turn, turn.config.heartbeatUs);
    return;
  }
  state.inheritance &&= { ...state.inheritance, isWaiting: false };
  commitByCounting(turn);
}

/**
 * The clock may read earlier than it did before, and hold a commit back after the guard timer has
 * ended. Any reply retries that commit, but a leader without followers gets none.
 */
export function retryHeldCommit(turn: Turn): void {
  const { inheritance, progress } = turn.state;
  if (inheritance === null || inheritance.isWaiting === true) return;
  if (progress?.every((each, id) => each === null || id === turn.config.id)) commitByCounting(turn);
}

/** Sorts the match indices by insertion, which is fast for small clusters and needs no callback. */
function ascendingMatches(
  voters: readonly PeerId[],
  progress: readonly ({ readonly matchIndex: number } | null)[],
): number[] {
  const sorted: number[] = [];
  for (const voter of voters) {
    const match = progress[voter]?.matchIndex ?? 0;
    let at = sorted.length;
    while (at > 0 && sorted[at - 1]! > match) {
      sorted[at] = sorted[at - 1]!;
      at--;
    }
    sorted[at] = match;
  }
  return sorted;
}

/** The service has applied everything up to `index`. */
export function onApplied(turn: Turn, index: number): void {
  assert(index <= turn.state.commitIndex, 'Raft figure 2: only committed entries are applied');
  turn.state.lastApplied = Math.max(turn.state.lastApplied, index);
}
