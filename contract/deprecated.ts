/** Supports programs that call the built-in Raft directly under the first contract. */
import {
  NONE,
  type Configuration,
  type Effect,
  type Peer,
  type PeerConfig,
  type PeerId,
  type PeerMessage,
} from './index.ts';
import { addHiddenMembers } from '../lib/with-members.ts';

const MEMBERS = ['messageKinds', 'messageKind', 'claimedVote', 'claimedMatch'] as const;
const derived = new WeakSet<object>();

/**
 * Adds the members of the first contract to `peer`. They are not enumerable, so that a spread copy
 * which replaces `kinds` or `claims` does not carry stale versions of them.
 */
export function withFirstMembers<P extends Required<Pick<Peer, 'kinds' | 'kind' | 'claims'>>>(
  peer: P,
): P {
  const messageKinds = Object.keys(peer.kinds);
  const members = {
    messageKinds,
    messageKind: (message: PeerMessage): number => messageKinds.indexOf(peer.kind(message)),
    claimedVote: (message: PeerMessage, from: PeerId, to: PeerId): PeerId =>
      peer.claims(message, from, to)?.vote ?? NONE,
    claimedMatch: (message: PeerMessage): number => peer.claims(message, NONE, NONE)?.match ?? 0,
  };
  for (const name of MEMBERS) derived.add(members[name]);
  return addHiddenMembers(peer, members);
}

/** Reports whether `peer` is a current peer whose old members all come from `withFirstMembers`. */
export function hasOnlyDerivedMembers(peer: Peer): boolean {
  const isCurrent = peer.kinds !== undefined && peer.claims !== undefined;
  return isCurrent && MEMBERS.every((name) => derived.has(peer[name]!));
}

const allVoting = new WeakMap<readonly PeerId[], Configuration>();

/** The initial configuration. The first contract had no `bootstrap`: every server was a voter. */
export function bootstrapIn({ bootstrap, peers }: PeerConfig): Configuration {
  if (bootstrap !== undefined) return bootstrap;
  // Raft compares configurations by identity.
  if (!allVoting.has(peers)) allVoting.set(peers, { voters: peers, outgoing: [], learners: [] });
  return allVoting.get(peers)!;
}

/** The first contract's rejection of a proposal, which the type `Effect` no longer includes. */
export function proposalDropped(leader: PeerId): Effect<never> {
  return { type: 'proposalDropped', leader } as unknown as Effect<never>;
}

/** Rejects a proposal. One without an id comes from a caller that uses the first contract. */
export function refusalOf(id: string | undefined, leader: PeerId): Effect<never> {
  return id === undefined ? proposalDropped(leader) : { type: 'requestDropped', id, leader };
}

/** Accepts a proposal. The answer has no `id` member if the proposal had none. */
export function acceptanceOf(id: string | undefined, index: number, term: number): Effect<never> {
  const type = 'proposalAccepted';
  return id === undefined ? ({ type, index, term } as Effect<never>) : { type, id, index, term };
}
