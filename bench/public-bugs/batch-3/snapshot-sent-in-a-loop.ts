/**
 * camunda/camunda#9820: after sending a snapshot, a leader looks up the entry at its index to find
 * the follower's position. If its log starts just after the snapshot, it finds nothing and sends
 * the snapshot again, without end. The original compacts whole segments, so in the model only a log
 * that was replaced by an installed snapshot starts there.
 *
 * Faulty step: a leader answers the acknowledgement of a snapshot by sending the same snapshot.
 */
import { sendAsLeader } from '../../../raft/core/persistence.ts';
import { afterSnapshot } from '../../../raft/core/progress.ts';
import { setProgress } from '../../../raft/core/turn.ts';
import { noteContact } from '../../../raft/election/contact.ts';
import type { PeerConfig, PeerId, RaftState } from '../../../raft/index.ts';
import { installSnapshot } from '../../../raft/messages/messages.ts';
import {
  changed,
  inTurn,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'snapshot-sent-in-a-loop';

interface State extends RaftState {
  /** The index of the last snapshot that was installed from a leader. */
  readonly installed?: number | undefined;
}

/** Whether a leader cannot find the position of a follower that acknowledges `matchIndex`. */
function isLost(
  state: State,
  from: PeerId,
  { term, matchIndex }: { term: number; matchIndex: number },
): boolean {
  const { progress, installed, log } = state;
  return (
    term === state.term &&
    progress?.[from]?.mode === 'snapshot' &&
    installed === log.snapshotIndex &&
    matchIndex === installed
  );
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const reply = received(input, 'InstallSnapshotReply');
  return reply !== null && isLost(state, reply.from, reply.message);
}

function react(config: PeerConfig, state: State, input: Input): Result {
  const reply = received(input, 'InstallSnapshotReply') ?? received(input, 'AppendEntriesReply');
  if (reply === null || !isLost(state, reply.from, reply.message))
    return standardStep(config, state, input);
  const { from, message } = reply;
  if (message.type === 'AppendEntriesReply') {
    return standardStep(config, state, {
      type: 'message',
      from,
      message: { ...message, matchIndex: 0 },
    });
  }
  return inTurn(config, state, (turn) => {
    noteContact(turn, from, state.term);
    sendAsLeader(turn, from, installSnapshot(state.term, state.snapshot!));
    setProgress(turn, from, afterSnapshot(state.progress![from]!, message.matchIndex));
  });
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = react(config, state, input);
  const installs = result.effects.some((effect) => effect.type === 'applySnapshot');
  return changed<State>(result, {
    installed: installs ? result.state.log.snapshotIndex : state.installed,
  });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
