/**
 * tikv/tikv#4680: a read may share the heartbeat round of an earlier one, because the replies also
 * renew the lease. After TimeoutNow they no longer do, but reads are still shared. Replies from
 * before the target's election then confirm a read that began after it. The model shares rounds
 * only in that case.
 *
 * Faulty step: a leader that has sent TimeoutNow adds a read to a round that has already begun.
 */
import { extensionsOf } from '../../../raft/core/extensions.ts';
import { NONE, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  changed,
  faultyPeer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'read-joins-round-in-transfer';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (input.type !== 'read' && !received(input, 'ReadIndex')) return false;
  if (!extensionsOf(config).leaseReads || !state.lease.isForgone || state.successor === NONE)
    return false;
  const last = state.reads.at(-1);
  if (last === undefined || last.round > state.readRound) return false;
  return standardStep(config, state, input).state.reads.length > state.reads.length;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  const { round, confirmedBy } = state.reads.at(-1)!;
  const joined = { ...result.state.reads.at(-1)!, round, confirmedBy };
  return changed(result, { reads: [...state.reads, joined] });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
