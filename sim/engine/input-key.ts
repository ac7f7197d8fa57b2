/** Names the input of a step, as a key for draws: "the 3rd Heartbeat from n1", "n2's 7th setting of its election timer". */
import type { AnyInput, PeerMessage } from '../../contract/index.ts';
import { streamKey, type Seed, type StreamKey } from '../random/choose.ts';
import { hashName, mix32 } from '../random/mix.ts';
import type { Envelope } from '../node/envelope.ts';
import type { Node } from '../node/node.ts';

/** `input` is null when the server starts, `envelope` has the message that it is about. `kinds` are the names of the message kinds, by number. */
export function inputKey<S, M extends PeerMessage>(
  seed: Seed,
  { id, incarnation, timers }: Node<S, M>,
  input: AnyInput<M> | null,
  envelope: Envelope<M> | null,
  kinds: readonly string[],
): StreamKey {
  const server = streamKey(seed, 'step', id, incarnation);
  if (input === null) return server;
  const kind = mix32(server, hashName(input.type));
  switch (input.type) {
    case 'message':
    case 'sendFailed': {
      // Use the name: if the peer declares no kinds, their numbers depend on which came first.
      const { from, to, nth, kind: number } = envelope!;
      const other = input.type === 'message' ? from : to;
      return mix32(mix32(mix32(kind, other), hashName(kinds[number]!)), nth);
    }
    case 'timer':
      return mix32(mix32(kind, hashName(input.timer)), timers.timesSet(input.timer));
    case 'propose':
    case 'read':
    case 'reconfigure':
      return mix32(kind, hashName(input.id));
    case 'transfer':
      return mix32(kind, input.to);
    case 'persisted':
    case 'writeFailed':
      return mix32(kind, input.token);
    case 'applied':
    case 'snapshot':
      return mix32(kind, input.index);
  }
}
