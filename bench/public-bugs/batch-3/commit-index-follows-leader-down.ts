/**
 * bakwc/PySyncObj#166: a follower takes the leader's commit index even if its own is higher. A new
 * leader may know of fewer commits than its predecessor, whose commit index then falls. Nothing is
 * applied twice, so the model lowers only the index that the server reports.
 *
 * Faulty step: a follower lowers its commit index to that of an accepted request.
 */
import type { ModernRaftPeer, PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'commit-index-follows-leader-down';

interface State extends RaftState {
  /** The commit index, while it is below the entries that were passed to the service. */
  readonly lowered?: number | undefined;
}

/** Returns the commit index in the request that a step has accepted, if any. */
function announced(input: Input, result: Result): number | undefined {
  const isAccepted = sent(result, 'AppendEntriesReply').some((reply) => reply.success);
  return isAccepted ? received(input, 'AppendEntries')?.message.leaderCommit : undefined;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  const index = announced(input, standardStep(config, state, input));
  return index !== undefined && index < (state.lowered ?? state.commitIndex);
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = standardStep(config, state, input);
  const { commitIndex } = result.state;
  if (commitIndex > state.commitIndex) return result;
  const lowered = announced(input, result) ?? state.lowered;
  return lowered !== undefined && lowered < commitIndex
    ? changed<State>(result, { lowered })
    : result;
}

const peer: ModernRaftPeer = {
  ...modelPeer(NAME, step),
  view: (state: State) =>
    state.lowered === undefined ? state : { ...state, commitIndex: state.lowered },
};

export default peer;
export const control = modelPeer(NAME);
