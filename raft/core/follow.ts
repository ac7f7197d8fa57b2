/** The transition from any role to follower (Raft §5.1). */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { NO_LEASE, NO_READS, NOTHING_FORWARDED } from './state.ts';
import { cancelLeaderTimers, restartElectionTimer } from './timers.ts';
import type { Turn } from './turn.ts';

/** Switches to the leader `next` (or NONE) and rejects the reads forwarded to the old one. */
export function leaveLeader(turn: Turn, next: PeerId): void {
  const { state, effects } = turn;
  state.leader = next;
  if (state.forwarded.length === 0) return;
  for (const id of state.forwarded) effects.push({ type: 'requestDropped', id, leader: next });
  state.forwarded = NOTHING_FORWARDED;
}

/**
 * Follows `leader` (NONE if unknown) in `term`, which must not be older than ours. The vote is kept
 * unless the term is new.
 */
export function becomeFollower(turn: Turn, term: number, leader: PeerId): void {
  const { state, rules } = turn;
  if (rules.forgetsVote(state.term, term)) state.votedFor = NONE;
  if (term > state.term) state.term = term;
  if (leader !== state.leader) leaveLeader(turn, leader);
  state.preVotes = 0;
  if (state.role === 'follower') return;
  if (state.role === 'leader') {
    cancelLeaderTimers(turn);
    restartElectionTimer(turn);
  }
  state.role = 'follower';
  state.votes = 0;
  state.progress = null;
  state.heardFrom = 0;
  state.successor = NONE;
  state.readRound = 0;
  for (const { id, by } of state.reads) {
    if (by === turn.config.id) turn.effects.push({ type: 'requestDropped', id, leader });
  }
  state.reads = NO_READS;
  state.lease = NO_LEASE;
  state.inheritance = null;
}
