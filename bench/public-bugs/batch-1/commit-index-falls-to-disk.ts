/**
 * canonical/raft#355 (explained in #423): a follower limits a new commit index to the last entry on
 * its disk. A former leader may have committed entries that only its followers had written. If its
 * own write is still in flight when the next leader announces a higher commit index, its commit
 * index falls below entries that it has applied.
 *
 * Faulty step: a former leader lowers its commit index on a request that brings no new entries.
 */
import { modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  sent,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'commit-index-falls-to-disk';

interface State extends RaftState {
  /** The last commit index as leader. Only a leader of canonical/raft commits beyond its disk. */
  readonly committedAsLeader?: number;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  const request = received(input, 'AppendEntries')?.message;
  if (request === undefined || request.leaderCommit <= state.commitIndex) return false;
  if (state.stableIndex >= (state.committedAsLeader ?? 0)) return false;
  const next = modernRaft.step(config, state, input);
  return next.state.log === state.log && sent(next, 'AppendEntriesReply').some((m) => m.success);
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const next = modernRaft.step(config, state, input);
  if (isFaultyStep(config, state, input)) {
    return {
      state: { ...next.state, commitIndex: state.stableIndex },
      effects: next.effects.filter(({ type }) => type !== 'apply'),
    };
  }
  const hasLed = state.role === 'leader' && next.state.term === state.term;
  const committedAsLeader = hasLed ? next.state.commitIndex : (state.committedAsLeader ?? 0);
  return changed<State>(next, { committedAsLeader });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
