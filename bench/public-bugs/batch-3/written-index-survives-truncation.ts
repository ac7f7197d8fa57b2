/**
 * rabbitmq/ra#637: a follower answers a heartbeat with the index up to which its log is on disk.
 * Overwriting a suffix does not lower that index. Until the new entries are written, the follower
 * acknowledges them on the strength of the old ones, and the leader may commit them.
 *
 * Faulty step: a follower overwrites durable entries and keeps its written index.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'written-index-survives-truncation';

interface State extends RaftState {
  /** The written index from before a truncation, and the write that will correct it. */
  readonly stale?: { readonly index: number; readonly token: number } | undefined;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (received(input, 'AppendEntries') === null) return false;
  return standardStep(config, state, input).state.stableIndex < state.stableIndex;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = standardStep(config, state, input);
  const { lastToken, durableToken, hardStateToken } = result.state;
  if (isFaultyStep(config, state, input)) {
    return changed<State>(result, { stale: { index: state.stableIndex, token: lastToken } });
  }
  const { stale } = state;
  if (stale === undefined || stale.token <= durableToken) return result;
  const request = received(input, 'AppendEntries')?.message;
  const isCovered = request?.entries.length === 0 && request.prevLogIndex <= stale.index;
  const requires = hardStateToken > durableToken ? hardStateToken : 0;
  const effects = result.effects.map((effect) =>
    isCovered && effect.type === 'send' ? { ...effect, requires } : effect,
  );
  return changed<State>({ state: result.state, effects }, { stale });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
