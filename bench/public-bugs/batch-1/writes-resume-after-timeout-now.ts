/**
 * hashicorp/raft#581: a leader considers its transfer finished once it has sent TimeoutNow, and
 * accepts commands again. If one reaches the other voters before the target's vote request does,
 * the target's log is too short. It loses the election, which has already deposed the leader.
 *
 * Faulty step: the leader accepts the first command after it has sent TimeoutNow.
 */
import { TRANSFER_TIMER } from '../../../raft/core/timers.ts';
import { modernRaft, NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { faultyPeer, modelPeer, type Input, type Result } from '../../../test/peers/bug-model.ts';

const NAME = 'writes-resume-after-timeout-now';

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const { successor, progress, log } = state;
  if (input.type !== 'propose' || successor === NONE) return false;
  return progress?.[successor]?.matchIndex === log.lastIndex;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const next = modernRaft.step(config, { ...state, successor: NONE }, input);
  return {
    state: next.state,
    effects: [{ type: 'cancelTimer', timer: TRANSFER_TIMER }, ...next.effects],
  };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
