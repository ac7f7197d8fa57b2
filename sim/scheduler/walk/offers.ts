/** What clients and operators ask for in a walk. */
import type {
  Command,
  OptionalInput,
  PeerId,
  PeerMessage,
  PeerRequest,
} from '../../../contract/peer.ts';
import { another, below, draw, streamKey } from '../../random/choose.ts';
import { commandOf, requestOf } from '../../node/clients.ts';
import type { Intervention } from '../../world/interventions.ts';
import type { World } from '../../world/world.ts';
import { requestsOf } from '../requests.ts';

export class Offers<S, M extends PeerMessage> {
  private readonly world: World<S, M>;
  /** Operations so far. */
  private count: number;

  constructor(world: World<S, M>, count = 0) {
    this.count = count;
    this.world = world;
  }

  /** A client offers a command; one time in four it, or an operator, asks for something else that the peer handles. */
  command(node: PeerId): Intervention {
    const { inputs } = this.world.peer;
    const word = this.next();
    if (inputs.length > 0 && below(word, 4) === 0) {
      const asked = this.drawn(node, inputs[below(another(word), inputs.length)]!, another(word));
      if (asked !== null) return asked;
    }
    const age = drawAge(this.world, this.count, another(word));
    return { kind: 'propose', node, command: commandOf(1, this.count - age) };
  }

  /** A new command of `client`, to be offered later and as often as one likes. */
  reserve(client: number): Command {
    return commandOf(client, ++this.count);
  }

  /** An operator, or a client, asks for something of this kind; null: there is nothing of it to ask for. */
  request(node: PeerId, type: OptionalInput): Intervention | null {
    return this.drawn(node, type, this.next());
  }

  private next(): number {
    return draw(streamKey(this.world.seed, 'walk-request'), ++this.count);
  }

  private drawn(node: PeerId, type: OptionalInput, word: number): Intervention | null {
    const request = drawRequest(type, this.world, node, commandOf(1, this.count), another(word));
    return request && { kind: 'ask', node, request };
  }

  clone(): Offers<S, M> {
    return new Offers(this.world, this.count);
  }
}

/** One of the requests of a type that a walk may come to, or any configuration; null: nobody asks for that. */
function drawRequest<S, M extends PeerMessage>(
  type: OptionalInput,
  world: Pick<World<S, M>, 'size'>,
  id: PeerId,
  operation: Command,
  word: number,
): PeerRequest | null {
  if (type !== 'reconfigure') {
    const requests = requestsOf(type, world, id, operation);
    return requests[below(word, requests.length)] ?? null;
  }
  const servers = Array.from({ length: world.size }, (_, i) => i + 1);
  // Two bits for each server: half of them vote, a quarter learns.
  const part = (server: PeerId): number => (word >>> (2 * (server - 1))) & 3;
  const voters = servers.filter((server) => part(server) < 2);
  const learners = servers.filter((server) => part(server) === 2);
  return voters.length === 0 ? null : { type, id: requestOf(operation), voters, learners };
}

/**
 * How many commands ago the next one was first offered: a client that had no answer asks again. That matters only if the cluster
 * does something for its clients.
 */
function drawAge<S, M extends PeerMessage>(
  { ledger }: World<S, M>,
  offered: number,
  word: number,
): number {
  if (ledger.history === null || below(word, 3) > 0) return 0;
  return Math.min(offered - 1, 1 + below(another(word), 3));
}
