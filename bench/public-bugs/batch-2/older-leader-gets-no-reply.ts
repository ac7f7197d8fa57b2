/**
 * etcd-io/etcd#5468: a server drops requests from an older term without a reply. With CheckQuorum
 * the others also ignore its vote requests while they have a leader. A server whose term rose
 * during a partition can then neither follow the leader nor tell it about the newer term, and stays
 * out of the cluster.
 *
 * Faulty step: with CheckQuorum, a server does not reply to a leader of an older term.
 */
import { extensionsOf } from '../../../raft/core/extensions.ts';
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'older-leader-gets-no-reply';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'AppendEntries') ?? received(input, 'InstallSnapshot');
  return request !== null && request.message.term < state.term && extensionsOf(config).checkQuorum;
}

function faultyStep(_config: PeerConfig, state: RaftState): Result {
  return { state, effects: [] };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
