/**
 * RedisLabs/raft#58: a follower rejects a request that starts below its snapshot, and reports where
 * to continue (in the control too). The leader only ever lowers the next index after a rejection.
 * If it missed some acknowledgements before the follower compacted, it never finds a match.
 *
 * Faulty step: the leader ignores a hint, in the rejection of its probe, that points forward.
 */
import { probing } from '../../../raft/core/progress.ts';
import { setProgress } from '../../../raft/core/turn.ts';
import { sendEntries } from '../../../raft/replication/leader.ts';
import { appendConflict } from '../../../raft/messages/messages.ts';
import { createModernRaftPeer, standardRules } from '../../../raft/index.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  inTurn,
  modelPeer,
  received,
  rewritten,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'probe-only-goes-back';

const rejecting = createModernRaftPeer({
  matchesPrevious: (log, request) =>
    request.prevLogIndex >= log.snapshotIndex && standardRules.matchesPrevious(log, request),
});

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const got = received(input, 'AppendEntriesReply');
  if (got === null || got.message.success || got.message.term !== state.term) return false;
  const { rejectedIndex, conflictIndex } = got.message;
  const known = state.progress?.[got.from];
  return (
    known?.mode === 'probe' &&
    known.nextIndex === rejectedIndex + 1 &&
    conflictIndex > known.nextIndex
  );
}

/** The built-in leader needs no forward hints, and so already ignores them. */
function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const next = rejecting.step(config, state, input);
  const request = received(input, 'AppendEntries')?.message;
  const { snapshotIndex } = state.log;
  if (request === undefined || request.term < state.term) return next;
  if (request.prevLogIndex >= snapshotIndex) return next;
  return rewritten(next, 'AppendEntriesReply', ({ term, round }) =>
    appendConflict(term, request.prevLogIndex, snapshotIndex + 1, 0, round),
  );
}

function correctStep(config: PeerConfig, state: RaftState, input: Input): Result {
  if (!isFaultyStep(config, state, input)) return step(config, state, input);
  const { from, message } = received(input, 'AppendEntriesReply')!;
  const { matchIndex } = state.progress![from]!;
  return inTurn(config, state, (turn) => {
    setProgress(turn, from, probing(matchIndex, message.conflictIndex));
    sendEntries(turn, from);
  });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME, correctStep);
