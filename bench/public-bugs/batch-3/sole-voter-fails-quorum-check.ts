/**
 * apache/kafka#15235 (KAFKA-16144): only a message from another voter restarts the timer of the
 * quorum check. A sole voter gets none, so it resigns whenever the timer expires, and the cluster
 * is without a leader until it is elected again.
 *
 * Faulty step: a leader that is the only voter steps down at its quorum check.
 */
import { becomeFollower } from '../../../raft/core/follow.ts';
import { QUORUM_TIMER } from '../../../raft/core/timers.ts';
import { NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  inTurn,
  isSoleVoter,
  isTimer,
  modelPeer,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'sole-voter-fails-quorum-check';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  return (
    state.role === 'leader' &&
    isTimer(input, QUORUM_TIMER) &&
    isSoleVoter(state.configuration, config.id)
  );
}

function faultyStep(config: PeerConfig, state: RaftState): Result {
  return inTurn(config, state, (turn) => becomeFollower(turn, state.term, NONE));
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
