/**
 * The peer under test: what every scenario runs that plants no bug. It is our own Raft, unless a user has put another peer in
 * its place. A process tests one peer.
 */
import type { Peer } from '../contract/peer.ts';
import { withMembers } from '../lib/with-members.ts';
import { raft } from '../raft/index.ts';
import { keyValue } from './key-value.ts';

/** The paper's Raft, as it is tested. */
export const ownRaft: Peer = withClients(raft);

let underTest = ownRaft;

export function peerUnderTest(): Peer {
  return underTest;
}

/** Puts `peer` under test in this process; left out: our own Raft. */
export function testPeer(peer?: Peer): void {
  underTest = peer === undefined ? ownRaft : withClients(peer);
}

/** The peer, whose clients use a key/value store if it does not say what else: then what they are told can be judged. */
export function withClients(peer: Peer): Peer {
  return peer.service === undefined ? withMembers(peer, { service: keyValue }) : peer;
}
