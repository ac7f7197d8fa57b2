/**
 * baidu/braft#463: whether a server still hears from a leader is decided by a follower's lease,
 * which a leader never renews. So the leader itself supports a challenger. A follower that returns
 * from a partition to an idle cluster deposes a healthy leader.
 *
 * Faulty step: a leader grants a pre-vote, or yields to a vote request that it should ignore.
 */
import { NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { isVoter } from '../../../raft/log/configuration.ts';
import {
  changed,
  faultyPeer,
  modelPeer,
  received,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'leader-supports-challenger';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'PreVote') ?? received(input, 'RequestVote');
  if (request === null || state.role !== 'leader') return false;
  if (!isVoter(state.configuration, request.from)) return false;
  return (
    supports(faultyStep(config, state, input)) && !supports(standardStep(config, state, input))
  );
}

function supports(result: Result): boolean {
  return (
    result.state.role !== 'leader' || sent(result, 'PreVoteReply').some((reply) => reply.granted)
  );
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, { ...state, leader: NONE }, input);
  return result.state.role === 'leader' ? changed(result, { leader: config.id }) : result;
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
