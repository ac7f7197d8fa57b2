/**
 * rabbitmq/ra#439 (fixed in #442): a candidate answers no pre-vote, and remains a candidate from
 * one term to the next (the latter in the control too). If a server with a longer log needs its
 * support, neither can win, although a majority is up. Neither peer declares a stable leader,
 * because a candidate raises its term unasked.
 *
 * Faulty step: a candidate drops a pre-vote request of its term from a server with a longer or
 * newer log.
 */
import { mayStand } from '../../../raft/core/membership.ts';
import { startElection } from '../../../raft/election/candidate.ts';
import {
  standardRules,
  type ModernRaftPeer,
  type PeerConfig,
  type RaftState,
} from '../../../raft/index.ts';
import { ELECTION_TIMER } from '../../../raft/core/timers.ts';
import {
  inTurn,
  isTimer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type OfStep,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'candidate-ignores-pre-votes';

function controlStep(config: PeerConfig, state: RaftState, input: Input): Result {
  if (state.role !== 'candidate' || !isTimer(input, ELECTION_TIMER))
    return standardStep(config, state, input);
  return inTurn(config, state, (turn) => {
    if (mayStand(turn)) startElection(turn, false);
  });
}

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'PreVote')?.message;
  const { role, term, log } = state;
  if (role !== 'candidate' || request?.term !== term) return false;
  const isSame = request.lastLogIndex === log.lastIndex && request.lastLogTerm === log.lastTerm;
  return !isSame && standardRules.isLogUpToDate(request, log);
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const isDropped =
    state.role === 'candidate' && received(input, 'PreVote')?.message.term === state.term;
  return isDropped ? { state, effects: [] } : controlStep(config, state, input);
}

function peerOf(own: OfStep<Result>): ModernRaftPeer {
  const { stableLeader: _stableLeader, ...peer } = modelPeer(NAME, own);
  return peer;
}

export default peerOf(step);
export const control = peerOf(controlStep);
