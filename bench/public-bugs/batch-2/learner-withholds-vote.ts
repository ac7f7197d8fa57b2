/**
 * etcd-io/etcd#10998: a server that knows itself as a learner answers no request for a vote or
 * pre-vote. Its promotion may have been committed without it. If the leader then fails and the
 * others need this vote, no leader is elected, so it never hears of the promotion.
 *
 * Faulty step: a learner ignores a request for a vote or pre-vote that it should grant.
 */
import { becomeFollower } from '../../../raft/core/follow.ts';
import { NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { isMember, isVoter } from '../../../raft/log/configuration.ts';
import {
  faultyPeer,
  inTurn,
  modelPeer,
  received,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'learner-withholds-vote';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (!received(input, 'RequestVote') && !received(input, 'PreVote')) return false;
  const { configuration } = state;
  if (isVoter(configuration, config.id) || !isMember(configuration, config.id)) return false;
  const result = standardStep(config, state, input);
  return (
    sent(result, 'RequestVoteReply').some((reply) => reply.voteGranted) ||
    sent(result, 'PreVoteReply').some((reply) => reply.granted)
  );
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  return inTurn(config, state, (turn) => {
    if (input.type !== 'message' || input.message.term <= state.term) return;
    becomeFollower(turn, input.message.term, NONE);
  });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
