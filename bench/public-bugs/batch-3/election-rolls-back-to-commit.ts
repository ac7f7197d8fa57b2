/**
 * microsoft/CCF#521: an election rolls the log back to the local commit index. An entry that the
 * old leader committed, but did not announce, is replaced, and that server can never catch up. In
 * the model the winner rolls back, and the others follow through replication.
 *
 * Faulty step: a new leader discards the entries after its commit index.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'election-rolls-back-to-commit';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const { role, log, commitIndex } = state;
  // The no-op is the write that truncates the log on disk.
  if (role !== 'candidate' || log.lastIndex === commitIndex || !config.noopOnElection) return false;
  return standardStep(config, state, input).state.role === 'leader';
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const log = state.log.truncateAfter(state.commitIndex);
  const stableIndex = Math.min(state.stableIndex, log.lastIndex);
  return standardStep(config, { ...state, log, stableIndex }, input);
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
