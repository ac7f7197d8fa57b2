/**
 * etcd-io/etcd#4927 (fixed in #6866): applying a change that adds an existing member returns early,
 * and leaves the flag "change pending" set. An operator's retry is enough. The leader takes no
 * further change for the rest of its term. The model refuses them openly, whereas the original
 * replaced them with empty entries.
 *
 * Faulty step: the leader accepts a change that leaves the membership as it is.
 */
import type { PeerConfig, PeerId, RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  refused,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'redundant-change-stays-pending';

interface State extends RaftState {
  /** The term in which this leader left the flag set. */
  readonly stuckTerm?: number | undefined;
}

function isSame(a: readonly PeerId[], b: readonly PeerId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (input.type !== 'reconfigure' || state.stuckTerm === state.term) return false;
  const { voters, learners } = state.configuration;
  if (!isSame(voters, input.voters) || !isSame(learners, input.learners)) return false;
  return standardStep(config, state, input).state.log.lastIndex > state.log.lastIndex;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (input.type === 'reconfigure' && state.stuckTerm === state.term) {
    return refused(state, input.id, state.leader);
  }
  const stuckTerm = isFaultyStep(config, state, input) ? state.term : state.stuckTerm;
  return changed<State>(standardStep(config, state, input), { stuckTerm });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
