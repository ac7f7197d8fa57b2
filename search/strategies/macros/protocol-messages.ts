/** Helpers that let macros skip auxiliary messages and get a candidate through a pre-vote. */
import { NONE, type PeerId, type PeerMessage } from '../../../contract/peer.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import type { Step } from './script.ts';
import { exchange } from './director.ts';

/**
 * Whether a message is not part of Raft, such as gossip: its kind has no declared meaning and it
 * claims no term. Macros skip such messages and leave them to the random moves.
 */
export function isAuxiliary({ world }: Moves, event: SimEvent): boolean {
  const { kind, term } = event.envelope!;
  if (term !== 0) return false;
  const { meanings, makesClaims, inputs } = world.peer;
  if (meanings[kind] !== null) return false;
  // The contract has no meanings for the messages of transfers and reads.
  const mayBeRaft = !makesClaims && (inputs.includes('transfer') || inputs.includes('read'));
  return !mayBeRaft && meanings.some((meaning) => meaning !== null);
}

/** The number of Raft's own messages on a link. */
export function countOn(moves: Moves, from: PeerId, to: PeerId): number {
  if (moves.allClaimTerms) return moves.onLink(from, to).length;
  let count = 0;
  for (const event of moves.onLink(from, to)) if (!isAuxiliary(moves, event)) count++;
  return count;
}

/** Delivers the `nth` of Raft's own messages on a link, counted from 0. */
export function deliverOwn(moves: Moves, from: PeerId, to: PeerId, nth: number): SimEvent | null {
  const link = moves.onLink(from, to);
  if (moves.allClaimTerms && nth < link.length) return moves.deliver(from, to, nth);
  for (let place = 0, left = nth; place < link.length; place++) {
    if (!isAuxiliary(moves, link[place]!) && left-- === 0) return moves.deliver(from, to, place);
  }
  // On a connection, the auxiliary message in front must arrive first.
  return moves.world.network.connections === null ? null : moves.deliver(from, to, 0);
}

/** The newest of Raft's own messages on a link. */
export function newestOn(moves: Moves, from: PeerId, to: PeerId): SimEvent | undefined {
  return moves.onLink(from, to).findLast((event) => !isAuxiliary(moves, event));
}

/**
 * For a peer that makes calls, the place from which all messages on a link must arrive, because each
 * holds up its caller. Those of earlier terms do not, nor does a vote request that others follow.
 */
export function firstAwaited(moves: Moves, link: readonly SimEvent[]): number {
  const newest = Math.max(...link.map((event) => moves.termOf(event)));
  const isOver = (event: SimEvent): boolean =>
    (moves.termOf(event) > 0 && moves.termOf(event) < newest) ||
    moves.world.peer.meanings[event.envelope!.kind]?.endsWith('vote request') === true;
  return Math.min(link.length - 1, link.findLastIndex(isOver) + 1);
}

/** Whether the newest message from `candidate` to `voter` asks for support in a pre-vote. */
export function isPreVotePending(moves: Moves, candidate: PeerId, voter: PeerId): boolean {
  const newest = newestOn(moves, candidate, voter);
  if (newest === undefined) return false;
  return moves.world.peer.meanings[newest.envelope!.kind] === 'pre-vote request';
}

/** Each supporter times out on its leader, if it has one, and answers the pre-vote. */
export function preVote<S, M extends PeerMessage>(
  moves: Moves<S, M>,
  candidate: PeerId,
  supporters: readonly PeerId[],
): Step[] {
  const steps: Step[] = [];
  for (const at of supporters) {
    if (moves.node(at).view.leader !== NONE) steps.push({ do: 'timeout', at });
    steps.push(...exchange(candidate, [at]));
  }
  return steps;
}
