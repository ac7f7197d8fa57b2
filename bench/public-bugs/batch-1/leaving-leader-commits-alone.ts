/**
 * hashicorp/raft#79 (explained in #81): once a leader has appended its own removal, the quorum for
 * every later entry is the leader alone. Entries commit in order, so those behind the removal are
 * committed together with it, although the remaining servers may never receive them.
 *
 * Faulty step: the leader commits its removal, and with it later entries that no quorum holds.
 */
import { commitUpTo } from '../../../raft/replication/commit.ts';
import { isMember } from '../../../raft/log/configuration.ts';
import { modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  inTurn,
  modelPeer,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'leaving-leader-commits-alone';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.role !== 'leader' || isMember(state.configuration, config.id)) return false;
  const { term, commitIndex, stableIndex } = modernRaft.step(config, state, input).state;
  return (
    term === state.term && state.configurationIndex <= commitIndex && commitIndex < stableIndex
  );
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const next = modernRaft.step(config, state, input);
  const rest = inTurn(config, next.state, (turn) => commitUpTo(turn, turn.state.stableIndex));
  return { state: rest.state, effects: [...next.effects, ...rest.effects] };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
