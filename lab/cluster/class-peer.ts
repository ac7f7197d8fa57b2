/**
 * Adapts lab-style servers to the simulator's peer interface. The adapter is not pure: its states
 * only summarise the objects behind it. A run can therefore be repeated from its seed, but not
 * restored from a checkpoint.
 */
import {
  NONE,
  type Effect,
  type Peer,
  type PeerId,
  type PeerView,
  type StepResult,
} from '../../contract/peer.ts';
import type { ClassHub } from './class-hub.ts';
import { withEnvHint } from './guards.ts';
import {
  describeRpc,
  rpcKind,
  rpcKinds,
  rpcMessageDigest,
  type RpcMessage,
} from '../network/rpc-message.ts';

const NO_LOG: PeerView['log'] = {
  snapshotIndex: 0,
  snapshotTerm: 0,
  lastIndex: 0,
  lastTerm: 0,
  entryAt: () => undefined,
};

export function classPeer(servers: ClassHub): Peer<PeerView, RpcMessage> {
  function observe(
    id: PeerId,
    effects: readonly Effect<RpcMessage>[] = [],
  ): StepResult<PeerView, RpcMessage> {
    const { term, isLeader } = servers.getStateOf(id);
    const state: PeerView = {
      // `getState` does not distinguish candidates from followers.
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
    storage: 'hidden',
    firstServerNumber: 0,
    init({ id }) {
      withEnvHint(() => servers.boot(id));
      return observe(id);
    },
    step({ id }, _state, input) {
      if (input.type === 'message') {
        const { from, message } = input;
        withEnvHint(() => servers.deliver(id, from, message));
      }
      if (input.type !== 'propose') return observe(id);
      const { index, term, isLeader } = withEnvHint(() => servers.startAt(id, input.command));
      return observe(id, [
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
