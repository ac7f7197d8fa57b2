/** The voter's side of an election (Raft §5.2, §5.4.1). */
import type { PeerId } from '../../contract/peer.ts';
import { sendAfterWrites } from '../core/persistence.ts';
import { restartElectionTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { requestVoteReply, type RequestVote } from '../messages/messages.ts';

export function onRequestVote(turn: Turn, from: PeerId, request: RequestVote): void {
  const { state, rules } = turn;
  const granted =
    request.term === state.term &&
    (request.transfer || !state.hasPromised) &&
    rules.mayVoteFor(state.votedFor, from) &&
    rules.isLogUpToDate(request, state.log);
  if (granted) {
    state.votedFor = from;
    // Only a granted vote postpones our own candidacy. Otherwise a server that cannot win could
    // keep all others from starting an election.
    restartElectionTimer(turn);
  }
  sendAfterWrites(turn, from, requestVoteReply(state.term, granted));
}
