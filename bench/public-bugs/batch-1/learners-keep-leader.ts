/**
 * hashicorp/raft#308: the periodic quorum check counts every server that has replied, voter or not.
 * A leader that reaches too few voters stays in office as long as enough learners answer. It can
 * commit nothing, and the voters that still hear it support no other candidate.
 *
 * Faulty step: a quorum check passes only because of non-voters.
 */
import { countVotes } from '../../../raft/core/rules.ts';
import { QUORUM_TIMER, startLeaderTimer } from '../../../raft/core/timers.ts';
import { majorityOf, modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  inTurn,
  isTimer,
  modelPeer,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'learners-keep-leader';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.role !== 'leader' || !isTimer(input, QUORUM_TIMER)) return false;
  const { voters, outgoing, learners } = state.configuration;
  const hearsLearner = learners.some((id) => (state.heardFrom & (1 << (id - 1))) !== 0);
  const contacted = 1 + countVotes(state.heardFrom);
  return (
    hearsLearner &&
    contacted >= majorityOf(Math.max(voters.length, outgoing.length)) &&
    modernRaft.step(config, state, input).state.role !== 'leader'
  );
}

function faultyStep(config: PeerConfig, state: RaftState): Result {
  return inTurn(config, state, (turn) => {
    turn.state.heardFrom = 0;
    startLeaderTimer(turn, QUORUM_TIMER);
  });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
