/**
 * Majorities, for the judge. The code is deliberately naive and shares nothing with the peers' quorum code, so that it does
 * not share their bugs. The voters come from the entries that a server has written, never from what it claims.
 */
import type { Configuration, PeerId } from '../../contract/log.ts';
import type { NodeFacts } from '../node/node-facts.ts';

/**
 * Whether the servers for which `has` is true form a majority of the voters and, in a joint change, of the old voters too.
 */
export function isQuorum(
  { voters, outgoing }: Configuration,
  has: (id: PeerId) => boolean,
): boolean {
  return hasMost(voters, has) && (outgoing.length === 0 || hasMost(outgoing, has));
}

function hasMost(voters: readonly PeerId[], has: (id: PeerId) => boolean): boolean {
  let lead = 0;
  for (const id of voters) lead += has(id) ? 1 : -1;
  return lead > 0;
}

/** Everybody whose vote counts: in a joint change, the old voters too. */
export function electorateOf({ voters, outgoing }: Configuration): readonly PeerId[] {
  return outgoing.length === 0 ? voters : [...new Set([...voters, ...outgoing])];
}

/** Everybody to whom a leader replicates. */
export function membersOf(configuration: Configuration): readonly PeerId[] {
  return [...electorateOf(configuration), ...configuration.learners];
}

/** Whether a server has a vote by the configuration that is in effect at it. */
export function hasVote({ id, configuration }: Pick<NodeFacts, 'id' | 'configuration'>): boolean {
  return electorateOf(configuration).includes(id);
}
