/**
 * tikv/tikv#7971: a request for a read index that arrives while another read awaits confirmation
 * joins its batch, and gets the index of that batch. A write that completed between the two
 * requests may be missing from the second read. In the model the second read still waits for its
 * own round of heartbeats, so that only the index is wrong.
 *
 * Faulty step: a forwarded read joins a batch whose index is below the commit index.
 */
import type { PendingRead } from '../../../raft/core/state.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'batched-read-shares-index';

interface Read extends PendingRead {
  /** Whether the read joined the batch of an earlier one. */
  readonly hasJoined?: boolean;
}

/** Returns the read that began the batch which `input` joins, if it joins one. */
function batchFor(config: PeerConfig, state: RaftState, input: Input): Read | undefined {
  if (state.reads.length === 0 || !received(input, 'ReadIndex')) return undefined;
  if (standardStep(config, state, input).state.reads.length <= state.reads.length) return undefined;
  return state.reads.filter((read: Read) => !read.hasJoined).at(-1);
}

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const batch = batchFor(config, state, input);
  return batch !== undefined && batch.index < state.commitIndex;
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  const batch = batchFor(config, state, input);
  if (batch === undefined) return result;
  const { reads } = result.state;
  const joined: Read = { ...reads.at(-1)!, index: batch.index, hasJoined: true };
  return changed(result, { reads: [...reads.slice(0, -1), joined] });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
