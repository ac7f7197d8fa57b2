/** What a server is to its cluster. */
import type { ServerData } from '../../data/run-data.ts';

/** What a server takes itself for, if it is no plain voter; null: one, or nobody knows. */
export function membershipOf({ id, configuration }: ServerData): string | null {
  if (configuration === null) return null;
  const { voters, outgoing, learners } = configuration;
  const votesStill = outgoing.includes(id);
  if (!voters.includes(id)) {
    if (votesStill) return 'leaving';
    return learners.includes(id) ? 'learner' : 'outside';
  }
  if (outgoing.length === 0) return null;
  return votesStill ? 'joint' : 'joining';
}
