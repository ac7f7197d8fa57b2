/** What is on its way from a leader to one follower, worked out from what the leader sends and hears. */
import type { PeerId, ProgressView } from '../../../contract/index.ts';
import type { Seen } from './seen.ts';

export interface Link {
  /** Whether the leader has yet to learn where the logs agree. */
  readonly isProbing: boolean;
  /** Messages with entries. An acknowledgement of something new takes one away; that of everything, all. */
  readonly inflight: number;
  /** The index of a snapshot, or 0, and the heartbeats since it left. */
  readonly snapshot: number;
  readonly heartbeats: number;
  /** Where the next message has to begin; null: the leader has to guess. */
  readonly next: number | null;
}

export const PROBING: Link = {
  isProbing: true,
  inflight: 0,
  snapshot: 0,
  heartbeats: 0,
  next: null,
};

/** The link when the leader has taken in the input, and sent nothing yet. `known`: what it showed of the follower before. */
export function linkAfterInput(seen: Seen, to: PeerId, link: Link, known: ProgressView): Link {
  const { input, reply } = seen;
  const { matchIndex, nextIndex } = known;
  if (input?.type === 'sendFailed' && input.to === to && input.message.term === seen.before.term) {
    return link.isProbing ? link : { ...PROBING, next: matchIndex + 1 };
  }
  if (reply === null || seen.from !== to) return link;
  if (reply.type === 'AppendEntriesReply' && !reply.success) {
    const { rejectedIndex } = reply;
    const isOpen = link.isProbing ? rejectedIndex === nextIndex - 1 : rejectedIndex < nextIndex;
    return isOpen && link.snapshot === 0 && rejectedIndex > matchIndex ? PROBING : link;
  }
  if (!link.isProbing && reply.matchIndex <= matchIndex) return link;
  if (!link.isProbing && reply.matchIndex < nextIndex - 1)
    return { ...link, inflight: Math.max(0, link.inflight - 1) };
  return { ...PROBING, isProbing: false, next: Math.max(matchIndex, reply.matchIndex) + 1 };
}
