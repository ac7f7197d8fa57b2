/**
 * ktoso/akka-raft#33: a follower reads the leader's commit index only from requests with entries.
 * When the clients fall silent, it never applies the last entries.
 *
 * Faulty step: a follower ignores a higher commit index in a heartbeat.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  standardStep,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'heartbeat-commits-nothing';

const faultyStep = stepWith({ commitIndexFrom: () => 0 });

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (received(input, 'AppendEntries')?.message.entries.length !== 0) return false;
  return standardStep(config, state, input).state.commitIndex > state.commitIndex;
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
