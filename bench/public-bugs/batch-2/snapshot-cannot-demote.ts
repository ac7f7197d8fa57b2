/**
 * etcd-io/etcd#10864: a voter refuses a snapshot that lists it as a learner, on the assumption that
 * voters never become learners. A server that lost its vote while it was cut off, and needs a
 * snapshot to catch up, never receives the log again.
 *
 * Faulty step: a voter refuses a snapshot that it needs, because it is a learner in it.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { isMember, isVoter } from '../../../raft/log/configuration.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'snapshot-cannot-demote';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'InstallSnapshot')?.message;
  if (request === undefined || request.term < state.term) return false;
  const { index, term, configuration } = request.snapshot;
  if (index <= state.commitIndex || state.log.termAt(index) === term) return false;
  if (configuration === undefined || isVoter(configuration, config.id)) return false;
  return isVoter(state.configuration, config.id) && isMember(configuration, config.id);
}

const faultyStep = stepWith({ isSnapshotStale: () => true });

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
