/**
 * RedisLabs/raft#2 (fixed in #14): a candidate reads its last term from its last entry, and sends 0
 * if a snapshot has replaced the whole log. Voters do fall back on their snapshot's term, so they
 * reject it. If every server with an up-to-date log is in that state, no leader is elected.
 *
 * Faulty step: a server with a snapshot and no entries requests votes or pre-votes.
 */
import { modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  rewritten,
  sent,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'last-term-lost-in-snapshot';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const { snapshotIndex, lastIndex } = state.log;
  if (snapshotIndex === 0 || lastIndex > snapshotIndex) return false;
  const next = modernRaft.step(config, state, input);
  return sent(next, 'PreVote').length + sent(next, 'RequestVote').length > 0;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const next = modernRaft.step(config, state, input);
  const asked = rewritten(next, 'PreVote', (request) => ({ ...request, lastLogTerm: 0 }));
  return rewritten(asked, 'RequestVote', (request) => ({ ...request, lastLogTerm: 0 }));
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
