/**
 * nats-io/nats-server#6072: a follower that is catching up accepts its leader's entries without
 * comparing terms, and a vote in a newer term does not cancel the catch-up. It can give the old
 * leader a quorum for an entry that the server it has elected lacks.
 *
 * Faulty step: a follower that is catching up accepts a request from a term that it has left.
 */
import { NONE, standardRules, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'catch-up-outlives-vote';

interface State extends RaftState {
  /** The term of the leader from which this server is catching up, and the index to reach. */
  readonly catchUp?: { readonly term: number; readonly index: number } | undefined;
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const request = received(input, 'AppendEntries')?.message;
  if (request === undefined || request.term !== state.catchUp?.term) return false;
  return request.term < state.term && standardRules.matchesPrevious(state.log, request);
}

function step(config: PeerConfig, state: State, input: Input): Result {
  let { catchUp } = state;
  const result = isFaultyStep(config, state, input)
    ? changed(standardStep(config, { ...state, term: catchUp!.term }, input), {
        term: state.term,
        leader: state.leader,
      })
    : standardStep(config, state, input);
  const { role, leader, term } = result.state;
  if (role !== 'follower' || (leader !== NONE && term !== catchUp?.term)) catchUp = undefined;
  for (const reply of sent(result, 'AppendEntriesReply')) {
    if (reply.rejectedIndex > 0) catchUp ??= { term, index: reply.rejectedIndex };
    else if (catchUp !== undefined && reply.matchIndex >= catchUp.index) catchUp = undefined;
  }
  return changed<State>(result, { catchUp });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
