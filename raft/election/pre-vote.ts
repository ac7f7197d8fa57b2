/**
 * PreVote (Dissertation §9.6): before a server raises its term, it asks whether it could win. So one that was cut off, or whose
 * log is too old, does not depose a leader that the others are content with.
 *
 * All messages of it carry the sender's true term, which the receiver adopts. So nobody is refused for ever because it lags
 * behind (etcd-io/etcd#8243, databendlabs/openraft#1796).
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { isQuorum } from '../core/membership.ts';
import { sendAfterWrites } from '../core/persistence.ts';
import { restartElectionTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { preVote, preVoteReply, type PreVote, type PreVoteReply } from '../messages/messages.ts';
import { askVoters, startElection } from './candidate.ts';

export function startPreVote(turn: Turn): void {
  const { state } = turn;
  state.role = 'follower';
  state.votes = 0;
  state.preVotes = 0;
  restartElectionTimer(turn);
  const { lastIndex, lastTerm } = state.log;
  askVoters(turn, preVote(state.term, lastIndex, lastTerm));
  collectPreVote(turn, turn.config.id);
}

/** Supports whoever could win, unless a leader was heard of within the shortest election timeout. It promises nothing. */
export function onPreVote(turn: Turn, from: PeerId, request: PreVote): void {
  const { state, rules } = turn;
  const granted =
    rules.isPreVoteCurrent(request.term, state.term) &&
    state.leader === NONE &&
    rules.isLogUpToDate(request, state.log);
  sendAfterWrites(turn, from, preVoteReply(state.term, granted));
}

export function onPreVoteReply(turn: Turn, from: PeerId, reply: PreVoteReply): void {
  const { preVotes, term } = turn.state;
  if (preVotes !== 0 && reply.granted && reply.term === term) collectPreVote(turn, from);
}

function collectPreVote(turn: Turn, supporter: PeerId): void {
  const { state, rules } = turn;
  state.preVotes = rules.addVote(state.preVotes, supporter);
  if (isQuorum(turn, state.preVotes)) startElection(turn, false);
}
