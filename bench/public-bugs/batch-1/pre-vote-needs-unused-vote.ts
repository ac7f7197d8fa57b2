/**
 * canonical/raft#142: a pre-vote is checked against the vote of the current term, although it asks
 * about the next one. Servers that voted for a leader that has since failed reject every pre-vote.
 * No term rises, so no vote is ever cleared and no leader is elected.
 *
 * Faulty step: a server rejects a pre-vote only because it has voted for another server.
 */
import { modernRaft, NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  rewritten,
  sent,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'pre-vote-needs-unused-vote';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'PreVote');
  if (request === null) return false;
  const next = modernRaft.step(config, state, input);
  const { votedFor } = next.state;
  if (votedFor === NONE || votedFor === request.from) return false;
  return sent(next, 'PreVoteReply').some(({ granted }) => granted);
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const next = modernRaft.step(config, state, input);
  return rewritten(next, 'PreVoteReply', (reply) => ({ ...reply, granted: false }));
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
