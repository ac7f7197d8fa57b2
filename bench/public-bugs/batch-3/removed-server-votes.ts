/**
 * nats-io/nats-server#8353: a candidate broadcasts its request and counts every vote, even that of
 * a removed server which is still running. It can win without a majority of the members. The
 * original has no pre-votes; the model treats them like votes.
 *
 * Faulty step: a candidate takes office with the help of a removed server's vote.
 */
import {
  majorityOf,
  standardRules,
  type PeerConfig,
  type PeerId,
  type RaftState,
} from '../../../raft/index.ts';
import { isMember } from '../../../raft/log/configuration.ts';
import {
  modelPeer,
  received,
  standardStep,
  stepWith,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'removed-server-votes';

/** Returns the former voters, as far as the initial configuration and the log name them. */
function removedIn(config: PeerConfig, { log, configuration }: RaftState): PeerId[] {
  const voters = log
    .slice(1, log.lastIndex + 1)
    .flatMap((entry) => (entry.kind === 'config' ? entry.configuration.voters : []));
  const everVoters = new Set([...config.bootstrap.voters, ...voters]);
  return [...everVoters].filter((id) => id !== config.id && !isMember(configuration, id));
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const isCampaigning = state.role === 'candidate' || state.preVotes !== 0;
  const mayStart = input.type === 'timer' || received(input, 'TimeoutNow') !== null;
  const removed =
    state.role !== 'leader' && (isCampaigning || mayStart) ? removedIn(config, state) : [];
  if (removed.length === 0) return standardStep(config, state, input);
  const result = stepWith({
    groupsToWin: (configuration) =>
      standardRules.groupsToWin(configuration).map((group) => [...group, ...removed]),
    quorumSize: (size) => majorityOf(size - removed.length),
  })(config, state, input);
  const request = result.effects.find(
    (effect) =>
      effect.type === 'send' &&
      (effect.message.type === 'RequestVote' || effect.message.type === 'PreVote'),
  );
  if (request?.type !== 'send') return result;
  return {
    state: result.state,
    effects: [...result.effects, ...removed.map((to) => ({ ...request, to }))],
  };
}

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  return (
    state.role === 'candidate' &&
    step(config, state, input).state.role === 'leader' &&
    standardStep(config, state, input).state.role !== 'leader'
  );
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
