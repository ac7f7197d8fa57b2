/**
 * sofastack/sofa-jraft#605: a follower downloads a snapshot before it loads it (in the control
 * too). A retry of the request during the download takes the place of the first request. The first
 * then considers itself superseded and the retry relies on the first, so neither loads the snapshot
 * or replies. The download stays registered until a restart.
 *
 * Faulty step: a request for the same snapshot arrives during its download.
 */
import { becomeFollower } from '../../../raft/core/follow.ts';
import { restartElectionTimer } from '../../../raft/core/timers.ts';
import type { InstallSnapshot, PeerConfig, PeerId, RaftState } from '../../../raft/index.ts';
import {
  changed,
  inTurn,
  isTimer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type OfStep,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'retry-orphans-download';

const DOWNLOAD_TIMER = 'download';

interface State extends RaftState {
  /** The request whose snapshot is being downloaded. */
  readonly download?: { readonly from: PeerId; readonly message: InstallSnapshot } | null;
  /** Whether no request is left that would load the download. */
  readonly isOrphaned?: boolean;
}

/** Returns the request that `input` delivers, if it offers a snapshot that this server needs. */
function offer(state: State, input: Input): NonNullable<State['download']> | null {
  const request = received(input, 'InstallSnapshot');
  if (request === null || request.message.term < state.term) return null;
  return request.message.snapshot.index > state.commitIndex ? request : null;
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const request = offer(state, input);
  if (request === null || state.isOrphaned) return false;
  return request.message.snapshot.index === state.download?.message.snapshot.index;
}

function stepWhere(orphans: OfStep<boolean, State>): OfStep<Result, State> {
  return (config, state, input) => {
    const { download = null, isOrphaned = false } = state;
    if (isTimer(input, DOWNLOAD_TIMER)) {
      if (download === null || isOrphaned) return { state, effects: [] };
      return standardStep(config, state, { type: 'message', ...download });
    }
    const request = offer(state, input);
    if (request === null)
      return changed<State>(standardStep(config, state, input), { download, isOrphaned });
    const result = inTurn(config, state, (turn) => {
      becomeFollower(turn, request.message.term, request.from);
      restartElectionTimer(turn);
      if (download !== null) return;
      turn.effects.push({
        type: 'setTimer',
        timer: DOWNLOAD_TIMER,
        minUs: 1,
        maxUs: config.heartbeatUs,
      });
    });
    return changed<State>(result, {
      download: request,
      isOrphaned: isOrphaned || orphans(config, state, input),
    });
  };
}

export default modelPeer(NAME, stepWhere(isFaultyStep));
export const control = modelPeer(
  NAME,
  stepWhere(() => false),
);
