/**
 * The peer under test, which most scenarios without a planted bug run. It is the built-in Raft
 * unless the user supplies a peer. A process tests one peer at a time.
 */
import type { Peer } from '../contract/peer.ts';
import { withMembers } from '../lib/with-members.ts';
import { raft } from '../raft/index.ts';
import { keyValue } from './services/key-value.ts';

/** The built-in basic Raft with a key/value service. */
export const ownRaft: Peer = withClients(raft);

let underTest = ownRaft;

export function peerUnderTest(): Peer {
  return underTest;
}

/** Sets the peer under test for this process. Default: the built-in Raft. */
export function testPeer(peer?: Peer): void {
  underTest = peer === undefined ? ownRaft : withClients(peer);
}

/**
 * Adds a key/value service to a peer without a service, so that client histories can be checked.
 */
export function withClients(peer: Peer): Peer {
  return peer.service === undefined ? withMembers(peer, { service: keyValue }) : peer;
}
