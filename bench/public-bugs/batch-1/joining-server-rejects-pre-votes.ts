/**
 * eBay/NuRaft#153: a server that is still catching up never notices that its leader has fallen
 * silent, and so rejects every pre-vote. If the others already count it as a voter and need it for
 * a majority, no leader is elected.
 *
 * Faulty step: a server that does not know itself as a voter rejects a pre-vote, although its
 * leader has been silent for an election timeout.
 */
import { isVoter } from '../../../raft/log/configuration.ts';
import { modernRaft, NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  rewritten,
  sent,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'joining-server-rejects-pre-votes';

interface State extends RaftState {
  /** Whether the server has not been a voter since it started. */
  readonly isJoining?: boolean;
  /** Whether the server has followed a leader since it started. */
  readonly hasHeardLeader?: boolean;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (!state.isJoining || !state.hasHeardLeader || received(input, 'PreVote') === null)
    return false;

  return sent(modernRaft.step(config, state, input), 'PreVoteReply').some(({ granted }) => granted);
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const correct = modernRaft.step(config, state, input);
  const next = isFaultyStep(config, state, input)
    ? rewritten(correct, 'PreVoteReply', (reply) => ({ ...reply, granted: false }))
    : correct;
  // A server that has been a voter has finished catching up, even if it is demoted later.
  const isJoining = state.isJoining ?? !isVoter(state.configuration, config.id);
  return changed<State>(next, {
    isJoining: isJoining && !isVoter(next.state.configuration, config.id),
    hasHeardLeader: state.hasHeardLeader || next.state.leader !== NONE,
  });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
