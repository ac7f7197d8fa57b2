/** What the view of a server says. */
import type { PeerId, PeerView } from '../../../contract/index.ts';

/** In words, for messages. */
export function standingOf(server: PeerId, { role, term, log }: PeerView, applied: number): string {
  return `n${server} ${role} in term ${term}, log to ${log.lastIndex}, applied to ${applied}`;
}

/** Who gets the log, if this is the leader's view: by default all `servers`. */
export function membersOf(
  { configuration }: PeerView,
  servers: readonly PeerId[],
): readonly PeerId[] {
  if (configuration === undefined) return servers;
  const { voters, outgoing, learners } = configuration;
  return [...new Set([...voters, ...outgoing, ...learners])];
}
