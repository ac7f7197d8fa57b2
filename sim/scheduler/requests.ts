/** Enumerates the client and operator requests other than proposals. */
import type { Command, OptionalInput, PeerId, PeerRequest } from '../../contract/peer.ts';
import { requestOf } from '../node/clients.ts';
import type { World } from '../world/world.ts';
import { serverIds } from '../schedule/bootstrap.ts';

/**
 * Lists the requests of one type to try at server `id`: a read, a transfer to each other server, or
 * the configurations with at most one learner. Their id is derived from `operation`.
 */
export function requestsOf(
  type: OptionalInput,
  { size }: Pick<World, 'size'>,
  id: PeerId,
  operation: Command,
): PeerRequest[] {
  const servers = serverIds(size);
  const name = requestOf(operation);
  switch (type) {
    case 'read':
      return [{ type, id: name }];
    case 'transfer':
      return servers.filter((to) => to !== id).map((to) => ({ type, to }));
    case 'reconfigure': {
      const demotions = servers.map((learner) => ({
        type,
        id: name,
        voters: servers.filter((each) => each !== learner),
        learners: [learner],
      }));
      const everyoneVotes = { type, id: name, voters: servers, learners: [] };
      return size === 1 ? [everyoneVotes] : [everyoneVotes, ...demotions];
    }
    case 'sendFailed':
    case 'writeFailed':
      // These inputs are not requests.
      return [];
  }
}
