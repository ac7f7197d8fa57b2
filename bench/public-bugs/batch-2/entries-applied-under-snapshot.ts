/**
 * tikv/tikv#1287: a follower applies a snapshot in the background, and meanwhile applies the
 * committed entries that follow it. The snapshot overwrites their effects, and they are never
 * handed over again, so the replica diverges. In the model those entries do not reach the service.
 *
 * Faulty step: a follower commits entries while its service has not yet applied an installed
 * snapshot.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'entries-applied-under-snapshot';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.lastApplied >= state.log.snapshotIndex || !received(input, 'AppendEntries'))
    return false;
  return standardStep(config, state, input).state.commitIndex > state.commitIndex;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  return { state: result.state, effects: result.effects.filter(({ type }) => type !== 'apply') };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
