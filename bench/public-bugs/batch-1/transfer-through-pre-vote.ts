/**
 * canonical/raft#203: the target of a transfer answers TimeoutNow with a pre-vote, so its term does
 * not rise yet. A heartbeat that the leader sends meanwhile makes it a follower again. The leader
 * sends TimeoutNow only once (in the control too), so the transfer fails in a healthy cluster.
 *
 * Faulty step: TimeoutNow starts a pre-vote instead of an election.
 */
import { extensionsOf } from '../../../raft/core/extensions.ts';
import { leaveLeader } from '../../../raft/core/follow.ts';
import { sendAfterWrites } from '../../../raft/core/persistence.ts';
import { startPreVote } from '../../../raft/election/pre-vote.ts';
import { preVoteReply } from '../../../raft/messages/messages.ts';
import {
  createModernRaftPeer,
  modernRaft,
  NONE,
  standardRules,
  type PeerConfig,
  type RaftState,
} from '../../../raft/index.ts';
import { ELECTION_TIMER } from '../../../raft/core/timers.ts';
import {
  changed,
  inTurn,
  isTimer,
  modelPeer,
  received,
  rewritten,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'transfer-through-pre-vote';

interface State extends RaftState {
  /** Whether the pre-vote in progress belongs to a transfer. */
  readonly isTransfer?: boolean;
}

const withoutTimeoutNow = createModernRaftPeer({ isCaughtUp: () => false });

/** A step of a Raft that sends TimeoutNow once per transfer. */
function correctStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const { successor, progress, log } = state;
  const isSent = successor !== NONE && progress?.[successor]?.matchIndex === log.lastIndex;
  const peer = isSent && input.type !== 'transfer' ? withoutTimeoutNow : modernRaft;
  return peer.step(config, state, input);
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (received(input, 'TimeoutNow')?.message.term !== state.term) return false;
  return (
    extensionsOf(config).preVote && modernRaft.step(config, state, input).state.term > state.term
  );
}

/** Marks the requests of a step as part of a transfer, which voters answer despite their leader. */
function asTransfer(result: Result): Result {
  const marked = rewritten(result, 'PreVote', (message) => ({ ...message, transfer: true }));
  const next = rewritten(marked, 'RequestVote', (message) => ({ ...message, transfer: true }));
  return changed<State>(next, { isTransfer: next.state.preVotes !== 0 });
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (isFaultyStep(config, state, input)) {
    return asTransfer(
      inTurn(config, state, (turn) => {
        leaveLeader(turn, NONE);
        startPreVote(turn);
      }),
    );
  }
  const request = received(input, 'PreVote');
  if (request !== null && 'transfer' in request.message && request.message.term === state.term) {
    const reply = preVoteReply(state.term, standardRules.isLogUpToDate(request.message, state.log));
    return inTurn(config, state, (turn) => sendAfterWrites(turn, request.from, reply));
  }
  const next = correctStep(config, state, input);
  return state.isTransfer && !isTimer(input, ELECTION_TIMER) ? asTransfer(next) : next;
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME, correctStep);
