/**
 * Follower reads (Dissertation §6.4). A follower asks the leader for a read index and serves the
 * read once its own service has applied that index. This costs the leader only a message.
 */
import { NONE, type PeerId, type RequestId } from '../../contract/peer.ts';
import { sendAfterWrites } from '../core/persistence.ts';
import type { Turn } from '../core/turn.ts';
import { readIndex, REFUSED, type ReadIndexReply } from '../messages/messages.ts';

/** Forwards a read to the leader, if possible. Returns whether it did. */
export function forward(turn: Turn, id: RequestId): boolean {
  const { state, extensions } = turn;
  if (!extensions.followerReads || state.role !== 'follower' || state.leader === NONE) return false;
  // A client that has heard nothing asks again.
  if (!state.forwarded.includes(id)) state.forwarded = [...state.forwarded, id];
  sendAfterWrites(turn, state.leader, readIndex(state.term, id));
  return true;
}

/** Handles the leader's read index. The read may have been dropped in the meantime. */
export function onReadIndexReply(turn: Turn, from: PeerId, { id, index }: ReadIndexReply): void {
  const { state, effects } = turn;
  if (from !== state.leader || !state.forwarded.includes(id)) return;
  state.forwarded = state.forwarded.filter((each) => each !== id);
  effects.push(
    index === REFUSED
      ? { type: 'requestDropped', id, leader: from }
      : { type: 'readReady', id, index },
  );
}
