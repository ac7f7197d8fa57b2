/**
 * etcd-io/raft#167 (for etcd-io/etcd#17455): adopting a newer term restarts the election timer,
 * even if the vote is then rejected. Without PreVote, a candidate whose log is too short postpones
 * the servers that could win, round after round, and the cluster stays without a leader for many
 * election timeouts.
 *
 * Faulty step: a server rejects a candidate of a newer term and restarts its own election timer.
 */
import { becomeFollower } from '../../../raft/core/follow.ts';
import { restartElectionTimer } from '../../../raft/core/timers.ts';
import { onRequestVote } from '../../../raft/election/voter.ts';
import { NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  inTurn,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'rejected-candidate-resets-timer';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.role === 'leader' || !received(input, 'RequestVote')) return false;
  const next = standardStep(config, state, input).state;
  return next.term > state.term && next.votedFor === NONE;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const { from, message } = received(input, 'RequestVote')!;
  return inTurn(config, state, (turn) => {
    becomeFollower(turn, message.term, NONE);
    restartElectionTimer(turn);
    onRequestVote(turn, from, message);
  });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
