/**
 * tikv/raft-rs#417 (the panic is described in tikv/tikv#9349): a completed write advances the
 * persisted index only if the log still has the same term at that index. If a second snapshot
 * arrives while the first is being written, the first one's index is gone from the log. It is then
 * applied beyond the persisted index, and the follower panics.
 *
 * Faulty step: the write of an installed snapshot completes while that of a later one is in flight.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'second-snapshot-hides-first';

interface State extends RaftState {
  /** The tokens of the writes in flight that replace the log with a snapshot. */
  readonly installs?: readonly number[];
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const { installs = [] } = state;
  if (input.type !== 'persisted' || installs.length < 2) return false;
  return installs[0]! <= input.token && input.token < installs.at(-1)!;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (isFaultyStep(config, state, input)) throw new Error('applied is above the persisted index');
  const result = standardStep(config, state, input);
  const { snapshot, lastToken, durableToken } = result.state;
  const installs = (state.installs ?? []).filter((token) => token > durableToken);
  if (snapshot !== null && state.log.termAt(snapshot.index) !== snapshot.term)
    installs.push(lastToken);
  return changed<State>(result, { installs });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
