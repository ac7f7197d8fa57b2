/**
 * Quorum arithmetic for the checker. It is deliberately naive and shares no code with
 * contract/quorum.ts, so that it cannot share its bugs. Callers take the voters from the entries
 * that a server has written, never from its view.
 */
import type { Configuration, PeerId } from '../../contract/log.ts';
import type { QuorumSize } from '../node/design.ts';
import type { NodeFacts } from '../node/node.ts';

/**
 * Whether the servers that satisfy `has` are a quorum of the voters and, in a joint configuration,
 * also of the outgoing voters. Without `size`, that is a majority.
 */
export function isQuorum(
  { voters, outgoing }: Configuration,
  has: (id: PeerId) => boolean,
  size?: QuorumSize,
): boolean {
  return areEnough(voters, has, size) && (outgoing.length === 0 || areEnough(outgoing, has, size));
}

function areEnough(
  voters: readonly PeerId[],
  has: (id: PeerId) => boolean,
  size: QuorumSize | undefined,
): boolean {
  let count = 0;
  for (const id of voters) if (has(id)) count++;
  return size === undefined ? 2 * count > voters.length : count > 0 && count >= size(voters.length);
}

/** Whether every quorum of `a` shares a server with every quorum of `b`. Exponential, but rare. */
export function quorumsOverlap(a: Configuration, b: Configuration): boolean {
  const voters = electorateOf(a);
  for (let set = 0; set < 1 << voters.length; set++) {
    const isIn = (id: PeerId): boolean =>
      voters.includes(id) && (set >> voters.indexOf(id)) % 2 === 1;
    if (isQuorum(a, isIn) && isQuorum(b, (id) => !isIn(id))) return false;
  }
  return true;
}

/** Returns all voters, including the outgoing ones of a joint configuration. */
export function electorateOf({ voters, outgoing }: Configuration): readonly PeerId[] {
  return outgoing.length === 0 ? voters : [...new Set([...voters, ...outgoing])];
}

/** Returns all servers that a leader replicates to: voters and learners. */
export function membersOf(configuration: Configuration): readonly PeerId[] {
  return [...electorateOf(configuration), ...configuration.learners];
}

/** Whether a server is a voter in its own current configuration. */
export function hasVote({ id, configuration }: Pick<NodeFacts, 'id' | 'configuration'>): boolean {
  return electorateOf(configuration).includes(id);
}

/** Whether two configurations give every server the same role. */
export function isSameConfiguration(a: Configuration, b: Configuration): boolean {
  const roles = ['voters', 'outgoing', 'learners'] as const;
  return roles.every((role) => areSameServers(a[role], b[role]));
}

export function areSameServers(a: readonly PeerId[], b: readonly PeerId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}
