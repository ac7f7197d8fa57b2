/**
 * camunda/camunda#60086 (fixed in #61854): a leader that is elected under a joint configuration
 * appends the final one at once. The joint entry is then committed by the new voters alone. The
 * original changed one member at a time, which hid the loss of safety; the model accepts any
 * change.
 *
 * Faulty step: a new leader appends the final configuration while the joint one is uncommitted.
 */
import { startFlushTimer } from '../../../raft/core/timers.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { appendOwn } from '../../../raft/replication/proposals.ts';
import {
  faultyPeer,
  inTurn,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'new-leader-leaves-joint-early';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const { role, configuration, configurationIndex, commitIndex } = state;
  if (role !== 'candidate' || configuration.outgoing.length === 0) return false;
  return (
    configurationIndex > commitIndex && standardStep(config, state, input).state.role === 'leader'
  );
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const elected = standardStep(config, state, input);
  const left = inTurn(config, elected.state, (turn) => {
    const configuration = { ...state.configuration, outgoing: [] };
    appendOwn(turn, { term: state.term, kind: 'config', configuration });
    startFlushTimer(turn);
  });
  return { state: left.state, effects: [...elected.effects, ...left.effects] };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
