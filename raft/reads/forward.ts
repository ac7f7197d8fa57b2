/**
 * Reads at followers (Dissertation §6.4): a follower asks the leader how far a read has to see, and answers when its own service has
 * come as far. So it takes the work of reading off the leader, but for a message.
 */
import { NONE, type PeerId, type RequestId } from '../../contract/peer.ts';
import { sendAfterWrites } from '../core/persistence.ts';
import type { Turn } from '../core/turn.ts';
import { readIndex, REFUSED, type ReadIndexReply } from '../messages/messages.ts';

/** Whether somebody else can tell. */
export function forward(turn: Turn, id: RequestId): boolean {
  const { state, extensions } = turn;
  if (!extensions.followerReads || state.role !== 'follower' || state.leader === NONE) return false;
  // A client that has heard nothing asks again.
  if (!state.forwarded.includes(id)) state.forwarded = [...state.forwarded, id];
  sendAfterWrites(turn, state.leader, readIndex(state.term, id));
  return true;
}

/** The leader has told, for a read that may have been given up meanwhile. */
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
