/**
 * databendlabs/openraft#2080 (explained in #2083): a leader that no quorum acknowledges any more
 * keeps sending heartbeats. The followers that it still reaches keep rejecting candidates. If the
 * connected majority needs one of them, it elects no leader for as long as the partial partition
 * lasts.
 *
 * Faulty step: a leader finds that no quorum has replied, and stays in office.
 */
import { QUORUM_TIMER, startLeaderTimer } from '../../../raft/core/timers.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  inTurn,
  isTimer,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'heartbeats-without-quorum';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.role !== 'leader' || !isTimer(input, QUORUM_TIMER)) return false;
  return standardStep(config, state, input).state.role !== 'leader';
}

function faultyStep(config: PeerConfig, state: RaftState): Result {
  return inTurn(config, state, (turn) => {
    turn.state.heardFrom = 0;
    startLeaderTimer(turn, QUORUM_TIMER);
  });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
