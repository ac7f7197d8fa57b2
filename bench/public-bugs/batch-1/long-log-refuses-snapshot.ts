/**
 * RedisLabs/raft#49, item 2: a follower takes a snapshot for unnecessary if its own log is longer,
 * without comparing terms. A former leader with a long uncommitted suffix therefore stays behind
 * until the leader's snapshot has grown past the end of that suffix.
 *
 * Faulty step: a follower refuses a snapshot that conflicts with its longer log.
 */
import { type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'long-log-refuses-snapshot';

const refusing = stepWith({ isSnapshotStale: () => true });

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'InstallSnapshot')?.message;
  if (request === undefined || request.term < state.term) return false;
  const { index, term } = request.snapshot;
  const { commitIndex, log } = state;
  return commitIndex < index && index < log.lastIndex && log.termAt(index) !== term;
}

export default faultyPeer(NAME, isFaultyStep, refusing);
export const control = modelPeer(NAME);
