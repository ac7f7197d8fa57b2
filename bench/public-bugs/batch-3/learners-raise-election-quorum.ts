/**
 * camunda/camunda#57387, first item: the majority for an election is computed over all members, but
 * only voters are asked. Each learner thus counts as a vote against. Three voters and a learner
 * elect no leader while one voter is down.
 *
 * Faulty step: a server that has the votes or pre-votes of a majority of the voters does not
 * proceed.
 */
import { standardRules, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  standardStep,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'learners-raise-election-quorum';

const faultyStep = stepWith({
  groupsToWin: (configuration) =>
    standardRules
      .groupsToWin(configuration)
      .map((group) => [...new Set([...group, ...configuration.learners])]),
});

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.role === 'leader' || state.configuration.learners.length === 0) return false;
  const right = standardStep(config, state, input).state;
  const wrong = faultyStep(config, state, input).state;
  return right.role !== wrong.role || right.term !== wrong.term;
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
