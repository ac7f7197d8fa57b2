/**
 * hashicorp/raft#696: a transfer first waits for its target to catch up. If the leader steps down
 * meanwhile, that wait never ends and the flag "transfer in progress" stays set until a restart.
 * When the server is elected again, it rejects every write while its heartbeats keep it in office.
 *
 * Faulty step: a leader steps down while the target of its transfer is still behind.
 */
import { modernRaft, NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  refused,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'transfer-outlives-leadership';

interface State extends RaftState {
  /** Whether the flag was left set by an earlier leadership. */
  readonly isStuck?: boolean;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  const { successor, progress, log } = state;
  if (successor === NONE || progress?.[successor]?.matchIndex === log.lastIndex) return false;
  return modernRaft.step(config, state, input).state.role !== 'leader';
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (state.isStuck && state.role === 'leader') {
    if (input.type === 'transfer') return { state, effects: [] };
    if (input.type === 'propose' || input.type === 'reconfigure') {
      return refused(state, input.id, NONE);
    }
  }
  const isStuck = state.isStuck || isFaultyStep(config, state, input);
  return changed<State>(modernRaft.step(config, state, input), { isStuck });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
