/**
 * nats-io/nats-server commit 1fae6111c (2026-06-23): a snapshot stores the members that are in effect
 * when it is taken, even if they come from an uncommitted change beyond its index. If that change is
 * discarded, the snapshot brings it back, at a restart or at a follower that installs it.
 *
 * Faulty step: a server stores a snapshot with the configuration of an uncommitted change.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  faultyPeer,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'snapshot-holds-pending-change';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (input.type !== 'snapshot' || state.configurationIndex <= state.commitIndex) return false;
  return standardStep(config, state, input).state.snapshot !== state.snapshot;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  // The built-in Raft stores the configuration in effect if its index is within the snapshot.
  const result = standardStep(config, { ...state, configurationIndex: 0 }, input);
  return changed(result, { configurationIndex: state.configurationIndex });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
