/**
 * apache/ratis#1519 (RATIS-2605, 2026-07-14): a follower that accepts a heartbeat reports where its
 * log ends, and the leader takes that for its match index. The heartbeat proves nothing about the
 * entries after its previous index, which may come from a deposed leader. The original was fixed at
 * the leader; the model has one field for both meanings, and so places the fault at the follower.
 *
 * Faulty step: a follower answers a heartbeat with the end of a log that extends beyond it.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  rewritten,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'heartbeat-acknowledges-whole-log';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'AppendEntries')?.message;
  if (request?.entries.length !== 0 || request.prevLogIndex >= state.log.lastIndex) return false;
  return sent(standardStep(config, state, input), 'AppendEntriesReply').some(
    (reply) => reply.success,
  );
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  return rewritten(standardStep(config, state, input), 'AppendEntriesReply', (reply) => ({
    ...reply,
    matchIndex: state.log.lastIndex,
  }));
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
