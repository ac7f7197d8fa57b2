/**
 * nats-io/nats-server#6512, last paragraph: a leader that steps down keeps the acknowledgements of
 * its uncommitted entries. If those entries are replaced and it is elected again, they count for
 * the new entries at the same indices, which it commits without a quorum.
 *
 * Faulty step: a leader commits an entry with the help of an acknowledgement from an earlier term.
 */
import { replicating } from '../../../raft/core/progress.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { afterCommit } from '../../../raft/membership/change.ts';
import { commitByCounting } from '../../../raft/replication/commit.ts';
import {
  changed,
  inTurn,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'acknowledgements-outlive-leadership';

interface State extends RaftState {
  /** By server, the highest uncommitted index acknowledged during an earlier leadership. */
  readonly kept?: readonly number[] | undefined;
}

/** Returns what a leader does when it also counts the kept acknowledgements. */
function recount(config: PeerConfig, state: RaftState, kept: State['kept']): Result | null {
  const { progress, commitIndex, log } = state;
  if (progress === null || !kept?.some((index) => index > commitIndex)) return null;
  const counted = inTurn(config, state, (turn) => {
    turn.state.progress = progress.map(
      (each, id) =>
        each && replicating(Math.max(each.matchIndex, Math.min(kept[id] ?? 0, log.lastIndex))),
    );
    commitByCounting(turn);
    turn.state.progress = progress;
    if (turn.state.commitIndex > commitIndex) afterCommit(turn);
  });
  return counted.state.commitIndex > commitIndex ? counted : null;
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (!received(input, 'AppendEntriesReply')?.message.success) return false;
  return recount(config, standardStep(config, state, input).state, state.kept) !== null;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = standardStep(config, state, input);
  const { progress, commitIndex, kept } = state;
  if (progress !== null && result.state.progress === null) {
    const indices = progress.map((each, id) => {
      const index = Math.max(each?.matchIndex ?? 0, kept?.[id] ?? 0);
      return id !== config.id && index > commitIndex ? index : 0;
    });
    return changed<State>(result, { kept: indices });
  }
  const counted = received(input, 'AppendEntriesReply')?.message.success
    ? recount(config, result.state, kept)
    : null;
  if (counted === null) return changed<State>(result, { kept });
  return changed<State>(
    { state: counted.state, effects: [...result.effects, ...counted.effects] },
    { kept },
  );
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
