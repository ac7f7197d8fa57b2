/**
 * sofastack/sofa-jraft#1245 (2026-04-02): a candidate sends its vote requests first, and stores its
 * new term and its own vote afterwards. If it crashes in between, it restarts in the old term, and
 * can vote for another server in the term in which it has campaigned.
 *
 * Faulty step: a candidate sends vote requests that do not wait for its term and vote.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  modelPeer,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'vote-requested-before-write';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  return sent(standardStep(config, state, input), 'RequestVote').length > 0;
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  // The original does wait for the writes from before the election.
  const requires = state.lastToken > result.state.durableToken ? state.lastToken : 0;
  const effects = result.effects.map((effect) =>
    effect.type === 'send' && effect.message.type === 'RequestVote'
      ? { ...effect, requires }
      : effect,
  );
  return { state: result.state, effects };
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
