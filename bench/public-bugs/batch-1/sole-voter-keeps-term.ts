/**
 * RedisLabs/raft#11: a server that finds itself the only voter takes office without an election,
 * and so without raising its term. If it became the only voter because the leader demoted or
 * removed itself, that term already has a leader.
 *
 * Faulty step: the election timer of a sole voter makes it leader in its current term.
 */
import { leaveLeader } from '../../../raft/core/follow.ts';
import { collectVote } from '../../../raft/election/candidate.ts';
import { modernRaft, NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { ELECTION_TIMER } from '../../../raft/core/timers.ts';
import {
  faultyPeer,
  inTurn,
  isSoleVoter,
  isTimer,
  modelPeer,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'sole-voter-keeps-term';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (!isTimer(input, ELECTION_TIMER) || !isSoleVoter(state.configuration, config.id)) return false;
  // Term 0 can have no leader here, so a new cluster holds its first election as usual.
  return state.term > 0 && modernRaft.step(config, state, input).state.term > state.term;
}

function faultyStep(config: PeerConfig, state: RaftState): Result {
  return inTurn(config, state, (turn) => {
    leaveLeader(turn, NONE);
    turn.state.role = 'candidate';
    turn.state.preVotes = 0;
    collectVote(turn, config.id);
  });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
