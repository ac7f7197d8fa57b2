/**
 * etcd-io/etcd#8346: a candidate that times out starts its next pre-vote without clearing the
 * tally, in which only a server's first answer counts. Whoever rejected it in the election stays a
 * rejection. After a split vote between the only two servers left, neither passes a pre-vote again.
 *
 * Faulty step: a pre-vote starts while the tally holds rejections from the last election.
 */
import { isQuorum } from '../../../raft/core/membership.ts';
import { beginTurn } from '../../../raft/core/turn.ts';
import { NONE, standardRules, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { ELECTION_TIMER } from '../../../raft/core/timers.ts';
import {
  changed,
  isTimer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'rejections-outlive-election';

interface State extends RaftState {
  /** The servers that rejected this one in the election of its term, as a bit mask. */
  readonly rejections?: number;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (!state.rejections || !isTimer(input, ELECTION_TIMER)) return false;
  return standardStep(config, state, input).state.preVotes !== 0;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  let rejections = state.rejections ?? 0;
  const preVote = received(input, 'PreVoteReply');
  if (preVote?.message.term === state.term && (rejections & (1 << (preVote.from - 1))) !== 0) {
    return { state, effects: [] };
  }
  const vote = received(input, 'RequestVoteReply');
  if (
    state.role === 'candidate' &&
    vote?.message.term === state.term &&
    !vote.message.voteGranted
  ) {
    rejections |= 1 << (vote.from - 1);
  }
  const result = standardStep(config, state, input);
  // A new term, a leader and a lost election each reset the tally.
  const isReset =
    result.state.term !== state.term ||
    result.state.leader !== NONE ||
    isQuorum(beginTurn(config, standardRules, state), rejections);
  return changed<State>(result, { rejections: isReset ? 0 : rejections });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
