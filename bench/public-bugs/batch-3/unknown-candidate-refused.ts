/**
 * camunda/camunda#57386, first item: a voter rejects a candidate that its own configuration does
 * not list. If it has missed the entry that added that server, and no other survivor has a log that
 * can win, no leader is elected and the entry never arrives.
 *
 * Faulty step: a voter refuses a vote only because the candidate is not in its configuration.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { isMember } from '../../../raft/log/configuration.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  sent,
  standardStep,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'unknown-candidate-refused';

const faultyStep = stepWith({ mayVoteFor: () => false });

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'RequestVote');
  if (request === null || isMember(state.configuration, request.from)) return false;
  return sent(standardStep(config, state, input), 'RequestVoteReply').some(
    (reply) => reply.voteGranted,
  );
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
