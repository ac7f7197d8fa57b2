/**
 * rabbitmq/ra commits bbd00102 and 85ddd0ac (2026-03-27): a server that grants a pre-vote records the
 * sender, in memory, as its vote in the current term. That replaces a vote that it has already cast.
 * If the sender was a candidate in that term and its vote request arrives late, the server votes twice.
 *
 * Faulty step: granting a pre-vote changes the server's vote.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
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

const NAME = 'pre-vote-replaces-vote';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'PreVote');
  if (request === null) return false;
  const result = standardStep(config, state, input);
  const isGranted = sent(result, 'PreVoteReply').some((reply) => reply.granted);
  return isGranted && result.state.votedFor !== request.from;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const { from } = received(input, 'PreVote')!;
  return changed(standardStep(config, state, input), { votedFor: from });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
