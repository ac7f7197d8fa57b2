/**
 * PreVote (Dissertation §9.6). Before a server raises its term, it asks whether it could win. This
 * keeps a partitioned or outdated server from deposing a healthy leader.
 *
 * Pre-vote messages carry the sender's actual term, which the receiver adopts. So no server is
 * rejected forever because its term lags (etcd-io/etcd#8243, databendlabs/openraft#1796).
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

/**
 * Grants a pre-vote to any server that could win, unless we have heard from a leader within the
 * minimum election timeout. A pre-vote is not binding.
 */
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
