/**
 * tikv/tikv#20000: a follower queues its forwarded reads, and takes all of them up to the one just
 * answered for ready. If the answer to an earlier read was lost or is late, the follower serves a
 * read that has no index, and aborts on an assertion.
 *
 * Faulty step: a follower receives the read index for a read that is not its oldest.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import { REFUSED } from '../../../raft/messages/messages.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'read-queue-passes-gap';

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const reply = received(input, 'ReadIndexReply');
  if (reply === null || reply.from !== state.leader || reply.message.index === REFUSED)
    return false;
  return state.forwarded.indexOf(reply.message.id) > 0;
}

function faultyStep(): Result {
  throw new Error('assertion failed: a ready read has a read index');
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
