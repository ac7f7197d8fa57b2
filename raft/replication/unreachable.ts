/** What a leader does about followers that its messages may not reach. */
import type { PeerId } from '../../contract/peer.ts';
import { probing } from '../core/progress.ts';
import { progressOf, setProgress, type Turn } from '../core/turn.ts';
import type { RaftMessage } from '../messages/messages.ts';

/**
 * Whether a leader that checks who is there has not heard from the follower since. Such a one gets heartbeats, but no
 * snapshots: they are large (etcd/raft: RecentActive).
 */
export function isSilent({ state, extensions }: Turn, follower: PeerId): boolean {
  return extensions.checkQuorum && (state.heardFrom & (1 << (follower - 1))) === 0;
}

/**
 * The connection to a follower broke, and what was sent ahead may be lost. The answer to a heartbeat shows how to go on
 * (etcd/raft: ReportUnreachable, ReportSnapshot).
 */
export function onSendFailed(turn: Turn, to: PeerId, message: RaftMessage): void {
  const { state } = turn;
  const known = progressOf(turn, to);
  if (known === null || known.mode === 'probe' || message.term !== state.term) return;
  setProgress(turn, to, probing(known.matchIndex, known.matchIndex + 1));
}
