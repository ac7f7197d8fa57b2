/**
 * baidu/braft#262: with leases enabled, a follower that has granted one rejects every candidate,
 * even the target of a transfer. The old leader steps down and votes for the target, which suffices
 * among three servers. With a larger quorum the transfer fails and leaves no leader until the
 * leases expire.
 *
 * Faulty step: a follower rejects the target of a transfer because of its lease.
 */
import { sendAfterWrites } from '../../../raft/core/persistence.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { requestVoteReply } from '../../../raft/messages/messages.ts';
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

const NAME = 'follower-lease-blocks-transfer';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (!state.hasPromised || !received(input, 'RequestVote')?.message.transfer) return false;
  return sent(standardStep(config, state, input), 'RequestVoteReply').some(
    (reply) => reply.voteGranted,
  );
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const { from } = received(input, 'RequestVote')!;
  return inTurn(config, state, (turn) =>
    sendAfterWrites(turn, from, requestVoteReply(state.term, false)),
  );
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
