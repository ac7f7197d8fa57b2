/**
 * eBay/NuRaft#659 (2026-07-15): only the handler of heartbeats ends a transfer that has timed out,
 * and it does not run while all connections are stuck. An isolated leader then stays in office and
 * rejects every write. In the model the connections count as stuck once a whole heartbeat interval
 * has passed without a reply. The quorum check, which the original makes in the same handler, is
 * suspended too, but only during a transfer. Unlike the original, the model keeps sending heartbeats.
 *
 * Faulty step: a leader that gets no replies during a transfer ignores the transfer's timeout or
 * skips its quorum check.
 */
import { QUORUM_TIMER, startLeaderTimer, TRANSFER_TIMER } from '../../../raft/core/timers.ts';
import { NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { HEARTBEAT_TIMER } from '../../../raft/core/timers.ts';
import {
  changed,
  inTurn,
  isTimer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'stuck-leader-stays-in-transfer';

/** Between this many heartbeats lies one whole interval. */
const STUCK_HEARTBEATS = 2;

interface State extends RaftState {
  /** The heartbeats since the last reply from any follower, up to {@link STUCK_HEARTBEATS}. */
  readonly unanswered?: number;
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const isStuck = state.successor !== NONE && state.unanswered === STUCK_HEARTBEATS;
  return isStuck && (isTimer(input, TRANSFER_TIMER) || isTimer(input, QUORUM_TIMER));
}

function unansweredAfter({ unanswered = 0 }: State, input: Input): number {
  if (isTimer(input, HEARTBEAT_TIMER)) return Math.min(unanswered + 1, STUCK_HEARTBEATS);
  const reply = received(input, 'AppendEntriesReply') ?? received(input, 'InstallSnapshotReply');
  return reply === null ? unanswered : 0;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const timer = isTimer(input, QUORUM_TIMER) ? QUORUM_TIMER : TRANSFER_TIMER;
  const result = isFaultyStep(config, state, input)
    ? inTurn(config, state, (turn) => startLeaderTimer(turn, timer))
    : standardStep(config, state, input);
  if (result.state.role !== 'leader') return result;
  return changed<State>(result, { unanswered: unansweredAfter(state, input) });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
