/**
 * rabbitmq/ra#600: only a leader that appends a membership change stores the configuration from
 * before it. A follower whose uncommitted change is overwritten by an ordinary entry looks for that
 * configuration, and crashes.
 *
 * Faulty step: an ordinary entry overwrites the newest configuration at a server that has appended
 * none as leader.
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

const NAME = 'follower-cannot-revert-change';

interface State extends RaftState {
  /** Whether this server has stored a previous configuration since it started. */
  readonly hasPrevious?: boolean;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  const { hasPrevious, log, configurationIndex: index, commitIndex } = state;
  if (hasPrevious || index <= commitIndex || received(input, 'AppendEntries') === null)
    return false;
  const entry = standardStep(config, state, input).state.log.entryAt(index);
  return entry !== undefined && entry.term !== log.termAt(index) && entry.kind !== 'config';
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (isFaultyStep(config, state, input)) throw new Error('no previous configuration is stored');
  const result = standardStep(config, state, input);
  const { role, configurationIndex } = result.state;
  const appends = role === 'leader' && configurationIndex > state.configurationIndex;
  return changed<State>(result, { hasPrevious: state.hasPrevious || appends });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
