/**
 * lni/dragonboat#94: a learner that installs a snapshot checks whether any learner it knows has
 * become a voter, instead of whether it has itself. If another one was promoted, it takes the role
 * of a follower, and can start elections although it has no vote.
 *
 * Faulty step: a learner installs a snapshot that promotes another learner but not itself.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { isVoter } from '../../../raft/log/configuration.ts';
import {
  changed,
  modelPeer,
  received,
  standardStep,
  stepWith,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'promoted-with-another-learner';

interface State extends RaftState {
  /** Whether this server has taken the role of a voter by mistake. */
  readonly isMistaken?: boolean;
}

const stepAsVoter = stepWith({ mayStand: () => true });

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  const voters = received(input, 'InstallSnapshot')?.message.snapshot.configuration?.voters;
  const { learners } = state.configuration;
  if (voters === undefined || !learners.includes(config.id)) return false;
  if (isVoter(state.configuration, config.id) || !learners.some((id) => voters.includes(id)))
    return false;
  const next = standardStep(config, state, input).state;
  return next.snapshot !== state.snapshot && !isVoter(next.configuration, config.id);
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = (state.isMistaken ? stepAsVoter : standardStep)(config, state, input);
  const isMistaken =
    (state.isMistaken || isFaultyStep(config, state, input)) &&
    !isVoter(result.state.configuration, config.id);
  return changed<State>(result, { isMistaken });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
