/**
 * databendlabs/openraft#1500: a heartbeat checks that the follower holds the leader's last
 * committed entry, which a slow follower may lack. If that conflict arrives after the follower has
 * acknowledged the entry, the leader concludes that the follower has lost its log, and panics. In
 * the model the conflict is an extra field of the heartbeat's reply.
 *
 * Faulty step: the leader receives a heartbeat's conflict at an index that has since been
 * acknowledged.
 */
import type { AppendEntriesReply, PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  modelPeer,
  received,
  rewritten,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'late-conflict-taken-for-loss';

interface Reply extends AppendEntriesReply {
  /** The heartbeat's commit index, if the follower's log was shorter. */
  readonly lacks?: number;
}

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const reply = received(input, 'AppendEntriesReply');
  if (reply === null) return false;
  const { term, lacks }: Reply = reply.message;
  if (term !== state.term || lacks === undefined) return false;
  return lacks <= (state.progress?.[reply.from]?.matchIndex ?? 0);
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  if (isFaultyStep(config, state, input)) throw new Error('the log of a follower has reverted');
  const result = standardStep(config, state, input);
  const request = received(input, 'AppendEntries')?.message;
  if (request === undefined || request.term < state.term || request.entries.length > 0)
    return result;
  const lacks = request.leaderCommit;
  if (lacks <= state.log.lastIndex) return result;
  return rewritten(result, 'AppendEntriesReply', (reply): Reply => ({ ...reply, lacks }));
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
