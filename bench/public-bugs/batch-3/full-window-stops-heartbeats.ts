/**
 * camunda/camunda#7339: the limit on requests in flight also holds back heartbeats. If the requests
 * to a restarted follower neither complete nor time out, the leader never contacts it again. The
 * follower cannot win an election either, and stays behind until the leader changes.
 *
 * Faulty step: a leader withholds a heartbeat from a follower whose window is full.
 */
import { canSendEntries } from '../../../raft/core/progress.ts';
import type { PeerConfig, PeerId, RaftState } from '../../../raft/index.ts';
import { modelPeer, standardStep, type Input, type Result } from '../../../test/peers/bug-model.ts';

const NAME = 'full-window-stops-heartbeats';

function isFull(config: PeerConfig, { progress }: RaftState, follower: PeerId): boolean {
  const known = progress?.[follower];
  return known?.mode === 'replicate' && !canSendEntries(known, config.maxInflight);
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  const effects = result.effects.filter(
    (effect) =>
      effect.type !== 'send' ||
      effect.message.type !== 'AppendEntries' ||
      effect.message.entries.length > 0 ||
      !isFull(config, result.state, effect.to),
  );
  return { state: result.state, effects };
}

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  return (
    step(config, state, input).effects.length < standardStep(config, state, input).effects.length
  );
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
