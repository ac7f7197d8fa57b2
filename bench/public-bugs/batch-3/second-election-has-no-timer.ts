/**
 * ktoso/akka-raft#31 (see the comment of 2015-08-08): a candidate whose election times out tries
 * again, but does not restart its timer. If that attempt fails too, it waits for ever. Once that
 * has happened to every server that could win, no leader is elected.
 *
 * Faulty step: a candidate handles its election timeout without restarting the timer.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { ELECTION_TIMER } from '../../../raft/core/timers.ts';
import {
  faultyPeer,
  isTimer,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'second-election-has-no-timer';

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  return state.role === 'candidate' && isTimer(input, ELECTION_TIMER);
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  const effects = result.effects.filter(
    (effect) => effect.type !== 'setTimer' || effect.timer !== ELECTION_TIMER,
  );
  return { state: result.state, effects };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
