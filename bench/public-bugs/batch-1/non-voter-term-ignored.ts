/**
 * hashicorp/raft#524: a server that was demoted while it was cut off keeps campaigning, and returns
 * with a higher term. The voters drop its vote requests before they look at the term. It rejects
 * each leader's entries, and the leader steps down without adopting the term, so the cluster loses
 * one leader after another.
 *
 * Faulty step: a server does not adopt the newer term of a non-voter's vote request or rejection.
 */
import { becomeFollower } from '../../../raft/core/follow.ts';
import { isVoter } from '../../../raft/log/configuration.ts';
import { modernRaft, NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  inTurn,
  modelPeer,
  received,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'non-voter-term-ignored';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const got =
    received(input, 'RequestVote') ??
    received(input, 'AppendEntriesReply') ??
    received(input, 'InstallSnapshotReply');
  if (got === null || got.message.term <= state.term) return false;
  if (isVoter(state.configuration, got.from)) return false;
  return modernRaft.step(config, state, input).state.term > state.term;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  if (state.role !== 'leader' || received(input, 'RequestVote')) return { state, effects: [] };
  return inTurn(config, state, (turn) => becomeFollower(turn, state.term, NONE));
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
