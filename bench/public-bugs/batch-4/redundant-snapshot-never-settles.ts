/**
 * rabbitmq/ra commit 51f9810e (2026-07-03): a follower that has already applied a snapshot's index
 * declines it with another kind of reply. The process that sends the snapshot fails on that reply
 * instead of passing it on, so the leader sends the same snapshot again and again. In the model the
 * other kind is an extra field, and only the reply to a snapshot ends the wait for it (both in the
 * control too).
 *
 * Faulty step: a leader that waits for a snapshot drops the reply that declines it.
 */
import type { InstallSnapshotReply, PeerConfig, PeerId, RaftState } from '../../../raft/index.ts';
import {
  modelPeer,
  received,
  rewritten,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'redundant-snapshot-never-settles';

interface Reply extends InstallSnapshotReply {
  readonly isDeclined?: true;
}

function awaitsSnapshot({ progress }: RaftState, follower: PeerId): boolean {
  return progress?.[follower]?.mode === 'snapshot';
}

function controlStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const heartbeat = received(input, 'AppendEntriesReply');
  if (heartbeat !== null && awaitsSnapshot(state, heartbeat.from)) {
    const message = { ...heartbeat.message, matchIndex: 0 };
    return standardStep(config, state, { type: 'message', from: heartbeat.from, message });
  }
  const result = standardStep(config, state, input);
  const request = received(input, 'InstallSnapshot')?.message;
  if (request === undefined || request.snapshot.index > state.lastApplied) return result;
  return rewritten(result, 'InstallSnapshotReply', (reply): Reply => ({
    ...reply,
    isDeclined: true,
  }));
}

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const reply = received(input, 'InstallSnapshotReply');
  if (reply === null) return false;
  const { term, isDeclined }: Reply = reply.message;
  return isDeclined === true && term === state.term && awaitsSnapshot(state, reply.from);
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  if (isFaultyStep(config, state, input)) return { state, effects: [] };
  return controlStep(config, state, input);
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME, controlStep);
