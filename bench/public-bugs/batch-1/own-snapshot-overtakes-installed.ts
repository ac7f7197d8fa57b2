/**
 * hashicorp/raft#248: a follower's own snapshot is finished only after it has installed a newer one
 * from the leader, and is then recorded as the latest. The entries between the two are gone. If the
 * server becomes leader, it can offer a lagging follower only the older snapshot, and nothing that
 * follows on from it.
 *
 * Faulty step: the service's snapshot arrives with an index below that of the installed one.
 */
import { configurationAt } from '../../../raft/log/configuration.ts';
import { modernRaft, type PeerConfig, type RaftState, type Snapshot } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  rewritten,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'own-snapshot-overtakes-installed';

interface State extends RaftState {
  /** The log and snapshot before the last installation. */
  readonly replaced?: Pick<RaftState, 'log' | 'snapshot'> | undefined;
  /** The older snapshot that the server takes for its latest. */
  readonly outdated?: Snapshot | undefined;
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  if (input.type !== 'snapshot' || state.replaced === undefined) return false;
  const { snapshotIndex, lastIndex } = state.replaced.log;
  const { index } = input;
  return snapshotIndex < index && index <= lastIndex && index < state.log.snapshotIndex;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (input.type === 'snapshot' && isFaultyStep(config, state, input)) {
    const { index, data } = input;
    const { log, snapshot } = state.replaced!;
    const { configuration } = configurationAt(index, log, snapshot, config.bootstrap);
    const outdated = { index, term: log.termAt(index), configuration, data };
    return changed<State>({ state, effects: [] }, { outdated });
  }
  const next = modernRaft.step(config, state, input);
  const { log, snapshot, replaced, outdated } = state;
  if (next.state.snapshot !== snapshot) {
    return input.type === 'message' ? changed<State>(next, { replaced: { log, snapshot } }) : next;
  }
  const offered =
    outdated === undefined
      ? next
      : rewritten(next, 'InstallSnapshot', (message) => ({ ...message, snapshot: outdated }));
  return changed<State>(offered, { replaced, outdated });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
