/**
 * canonical/raft#477: a leader takes the target of a transfer for up to date as soon as it has sent
 * it every entry. The target ignores TimeoutNow while it lacks entries or is still writing them,
 * and the leader sends it only once (both in the control too). The transfer fails in a healthy
 * cluster.
 *
 * Faulty step: a transfer starts with TimeoutNow although entries are unacknowledged.
 */
import {
  createModernRaftPeer,
  modernRaft,
  NONE,
  type PeerConfig,
  type RaftState,
} from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  rewritten,
  sent,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'timeout-now-before-acknowledgement';

interface State extends RaftState {
  /** Whether TimeoutNow was sent for the transfer in progress. */
  readonly isSent?: boolean;
}

const withTimeoutNow = createModernRaftPeer({ isCaughtUp: () => true });
const withoutTimeoutNow = createModernRaftPeer({ isCaughtUp: () => false });

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (input.type !== 'transfer' || input.to === config.id) return false;
  const target = state.progress?.[input.to];
  const { lastIndex } = state.log;
  return (
    state.configuration.voters.includes(input.to) &&
    target?.nextIndex === lastIndex + 1 &&
    target.matchIndex < lastIndex
  );
}

/** Whether `input` is a TimeoutNow that names an entry which is not yet durable here. */
function isTooEarly(state: State, input: Input): boolean {
  const message = received(input, 'TimeoutNow')?.message;
  if (message?.term !== state.term || !('lastLogIndex' in message)) return false;
  return state.stableIndex < Number(message.lastLogIndex);
}

function step(config: PeerConfig, state: State, input: Input, isEarly: boolean): Result {
  if (isTooEarly(state, input)) return { state, effects: [] };
  const wasSent = state.isSent === true && input.type !== 'transfer';
  const peer = isEarly ? withTimeoutNow : wasSent ? withoutTimeoutNow : modernRaft;
  const next = peer.step(config, state, input);
  const isSent = next.state.successor !== NONE && (wasSent || sent(next, 'TimeoutNow').length > 0);
  const lastLogIndex = next.state.log.lastIndex;
  const named = rewritten(next, 'TimeoutNow', (message) => ({ ...message, lastLogIndex }));
  return changed<State>(named, { isSent });
}

export default modelPeer(NAME, (config, state, input) =>
  step(config, state, input, isFaultyStep(config, state, input)),
);
export const control = modelPeer(NAME, (config, state, input) => step(config, state, input, false));
