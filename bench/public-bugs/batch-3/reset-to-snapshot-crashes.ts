/**
 * rabbitmq/ra#558 (for #557): an empty request tells a follower to reset its log to the previous
 * index, for which it looks up that entry's term. It overlooks the snapshot. A deposed leader whose
 * uncommitted entries directly follow its snapshot crashes. The model keeps the look-up, but leaves
 * the truncation to the next request with entries.
 *
 * Faulty step: a server with entries of an older term after its snapshot handles a heartbeat at the
 * snapshot's index.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'reset-to-snapshot-crashes';

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'AppendEntries')?.message;
  if (request === undefined || request.term < state.term || request.entries.length > 0)
    return false;
  const { snapshotIndex, snapshotTerm, lastIndex, lastTerm } = state.log;
  return (
    snapshotIndex > 0 &&
    request.prevLogIndex === snapshotIndex &&
    request.prevLogTerm === snapshotTerm &&
    lastIndex > snapshotIndex &&
    lastTerm < request.term
  );
}

function faultyStep(): Result {
  throw new Error('the new last entry is not in the log');
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
