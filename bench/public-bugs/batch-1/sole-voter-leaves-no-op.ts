/**
 * RedisLabs/raft#28: a leader commits when a follower replies, and a sole voter also when it
 * appends a client's entry. Nothing commits the no-op with which a sole voter starts its term.
 * Until the next write, it applies none of the entries that it inherited and serves no reads.
 *
 * Faulty step: the no-op of a sole voter becomes durable and is not committed.
 */
import { modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  isSoleVoter,
  modelPeer,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'sole-voter-leaves-no-op';

const notCommitting = stepWith({ mayCommitByCounting: () => false });

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (input.type !== 'persisted' || !isSoleVoter(state.configuration, config.id)) return false;
  // The first term has no no-op in RedisLabs/raft, and so none that could stay uncommitted.
  if (state.term === 1) return false;
  const { commitIndex, log } = modernRaft.step(config, state, input).state;
  return commitIndex > state.commitIndex && log.entryAt(commitIndex)?.kind === 'noop';
}

export default faultyPeer(NAME, isFaultyStep, notCommitting);
export const control = modelPeer(NAME);
