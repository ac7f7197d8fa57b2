/** Tells Raft's own messages from auxiliary ones, which must not displace them in a macro. */
import type { PeerId, PeerMessage } from '../../../contract/index.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';

/**
 * Whether a message is no part of Raft, such as gossip: its kind has no meaning, and it claims no
 * term. Macros pass over those, and leave them to the random moves.
 */
export function isAuxiliary<S, M extends PeerMessage>(
  { world }: Moves<S, M>,
  event: SimEvent,
): boolean {
  const { kind, term } = event.envelope!;
  const { meanings, makesClaims, inputs } = world.peer;
  if (term !== 0 || meanings[kind] !== null) return false;
  // The contract has no meanings for the messages of transfers and reads.
  const mayBeRaft = !makesClaims && (inputs.includes('transfer') || inputs.includes('read'));
  return !mayBeRaft && meanings.some((meaning) => meaning !== null);
}

/** The number of Raft's own messages on a link. */
export function countOn<S, M extends PeerMessage>(
  moves: Moves<S, M>,
  from: PeerId,
  to: PeerId,
): number {
  let count = 0;
  for (const event of moves.onLink(from, to)) if (!isAuxiliary(moves, event)) count++;
  return count;
}

/** Delivers the `nth` of Raft's own messages on a link, counted from 0. */
export function deliverOwn<S, M extends PeerMessage>(
  moves: Moves<S, M>,
  from: PeerId,
  to: PeerId,
  nth: number,
): SimEvent | null {
  const link = moves.onLink(from, to);
  for (let place = 0, left = nth; place < link.length; place++) {
    if (!isAuxiliary(moves, link[place]!) && left-- === 0) return moves.deliver(from, to, place);
  }
  // On a connection, the auxiliary message in front must arrive first.
  return moves.world.network.connections === null ? null : moves.deliver(from, to, 0);
}

/** The newest of Raft's own messages on a link. */
export function newestOn<S, M extends PeerMessage>(
  moves: Moves<S, M>,
  from: PeerId,
  to: PeerId,
): SimEvent | undefined {
  return moves.onLink(from, to).findLast((event) => !isAuxiliary(moves, event));
}
