/**
 * Puts servers in the lab's own style behind the simulator's seam. This peer is not pure: its states only name what the
 * objects behind it look like, so a run can be repeated from its seed, but not be taken back to a checkpoint.
 */
import {
  NONE,
  type Command,
  type Effect,
  type Peer,
  type PeerId,
  type PeerView,
  type StepResult,
} from '../../contract/peer.ts';
import type { StartResult, StateResult } from '../api/api.ts';
import { withAdvice } from './advice.ts';
import {
  describeRpc,
  rpcKind,
  rpcKinds,
  rpcMessageDigest,
  type RpcMessage,
} from '../network/rpc-message.ts';

/** The objects behind the seam. */
export interface ClassServers {
  /** Builds a new incarnation of a server. */
  boot(id: PeerId): void;
  getStateOf(id: PeerId): StateResult;
  startAt(id: PeerId, command: Command): StartResult;
  /** Hands a call to a server, or a reply to the caller who waits for it. */
  take(id: PeerId, from: PeerId, message: RpcMessage): void;
}

const NO_LOG: PeerView['log'] = {
  snapshotIndex: 0,
  snapshotTerm: 0,
  lastIndex: 0,
  lastTerm: 0,
  entryAt: () => undefined,
};

export function classPeer(servers: ClassServers): Peer<PeerView, RpcMessage> {
  function look(
    id: PeerId,
    effects: readonly Effect<RpcMessage>[] = [],
  ): StepResult<PeerView, RpcMessage> {
    const { term, isLeader } = servers.getStateOf(id);
    const state: PeerView = {
      // Candidates do not say so.
      role: isLeader ? 'leader' : 'follower',
      term,
      votedFor: NONE,
      leader: isLeader ? id : NONE,
      commitIndex: 0,
      lastApplied: 0,
      log: NO_LOG,
      progress: null,
    };
    return { state, effects };
  }

  return {
    name: 'class',
    states: 'unrepeatable',
    init({ id }) {
      withAdvice(() => servers.boot(id));
      return look(id);
    },
    step({ id }, _state, input) {
      if (input.type === 'message') {
        const { from, message } = input;
        withAdvice(() => servers.take(id, from, message));
      }
      if (input.type !== 'propose') return look(id);
      const { index, term, isLeader } = withAdvice(() => servers.startAt(id, input.command));
      return look(id, [
        isLeader
          ? { type: 'proposalAccepted', id: input.id, index, term }
          : { type: 'requestDropped', id: input.id, leader: NONE },
      ]);
    },
    view: (state) => state,
    kinds: rpcKinds,
    kind: rpcKind,
    digest: rpcMessageDigest,
    describe: describeRpc,
  };
}
