/**
 * tikv/raft-rs#234: a leader that aborts a transfer only forgets the target, and relies on leases
 * again. Its TimeoutNow may still be in flight. When that arrives, the target is elected in spite
 * of the lease, and the old leader serves stale reads.
 *
 * Faulty step: the transfer times out after TimeoutNow was sent, and the leader resumes its leases.
 */
import { extensionsOf } from '../../../raft/core/extensions.ts';
import { NO_LEASE } from '../../../raft/core/state.ts';
import { TRANSFER_TIMER } from '../../../raft/core/timers.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  faultyPeer,
  isTimer,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'lease-resumes-after-abort';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  return isTimer(input, TRANSFER_TIMER) && state.lease.isForgone && extensionsOf(config).leaseReads;
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  return changed(standardStep(config, state, input), { lease: NO_LEASE });
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
