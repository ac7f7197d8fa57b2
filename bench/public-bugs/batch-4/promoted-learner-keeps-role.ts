/**
 * apache/ratis#1331 (RATIS-2378, 2026-01-03): a server that finds itself a learner when it starts
 * takes that role, and no change of the configuration ends it. After its promotion the others count
 * it as a voter, but until its next restart it rejects every candidate and never campaigns. The model
 * leaves its behaviour before the promotion as it is.
 *
 * Faulty step: a promoted learner refuses a vote or pre-vote that it should grant, or does not
 * campaign when it should.
 */
import { modernRaft } from '../../../raft/index.ts';
import type { Durable, ModernRaftPeer, PeerConfig, RaftState } from '../../../raft/index.ts';
import { isVoter } from '../../../raft/log/configuration.ts';
import { changed, modelPeer, sent, standardStep, stepWith } from '../../../test/peers/bug-model.ts';
import type { Input, Result } from '../../../test/peers/bug-model.ts';

const NAME = 'promoted-learner-keeps-role';

interface State extends RaftState {
  readonly startedAsLearner?: true;
}

const learnerStep = stepWith({ mayStand: () => false, isLogUpToDate: () => false });

function hasStaleRole({ id }: PeerConfig, { startedAsLearner, configuration }: State): boolean {
  return startedAsLearner === true && isVoter(configuration, id);
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (!hasStaleRole(config, state)) return false;
  const result = standardStep(config, state, input);
  return (
    result.state.role === 'candidate' ||
    sent(result, 'PreVote').length > 0 ||
    sent(result, 'PreVoteReply').some((reply) => reply.granted) ||
    sent(result, 'RequestVoteReply').some((reply) => reply.voteGranted)
  );
}

function init(config: PeerConfig, durable: Durable): Result {
  const result = modernRaft.init(config, durable);
  const { configuration } = result.state;
  const isLearner =
    configuration.learners.includes(config.id) && !isVoter(configuration, config.id);
  return isLearner ? changed<State>(result, { startedAsLearner: true }) : result;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = (hasStaleRole(config, state) ? learnerStep : standardStep)(config, state, input);
  return state.startedAsLearner ? changed<State>(result, { startedAsLearner: true }) : result;
}

const peer: ModernRaftPeer = { ...modelPeer(NAME, step), init };

export default peer;
export const control = modelPeer(NAME);
