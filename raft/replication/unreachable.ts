/** How a leader treats followers that may be unreachable. */
import type { PeerId } from '../../contract/peer.ts';
import { probing } from '../core/progress.ts';
import { progressOf, setProgress, type Turn } from '../core/turn.ts';
import type { RaftMessage } from '../messages/messages.ts';

/**
 * Whether a follower has not replied since the last quorum check. It then gets heartbeats but no
 * snapshots, which are large (RecentActive in etcd/raft).
 */
export function isSilent({ state, extensions }: Turn, follower: PeerId): boolean {
  return extensions.checkQuorum && (state.heardFrom & (1 << (follower - 1))) === 0;
}

/**
 * Falls back to probing after a connection breaks, because pipelined entries may be lost. The reply
 * to a heartbeat shows how to continue (ReportUnreachable and ReportSnapshot in etcd/raft).
 */
export function onSendFailed(turn: Turn, to: PeerId, message: RaftMessage): void {
  const { state } = turn;
  const known = progressOf(turn, to);
  if (known === null || known.mode === 'probe' || message.term !== state.term) return;
  setProgress(turn, to, probing(known.matchIndex, known.matchIndex + 1));
}
