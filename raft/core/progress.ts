/**
 * A leader's replication progress and flow control for one follower, modelled on etcd/raft's
 * tracker. Values are immutable. There are three modes:
 *
 * - `probe`: the match index is unknown. At most one message with entries is in flight; the reply
 *   to it or to a heartbeat shows how to continue.
 * - `replicate`: the match index is known. Entries are pipelined in up to `maxInflight` messages.
 * - `snapshot`: the follower needs compacted entries. Only the snapshot and heartbeats are sent.
 *
 * A heartbeat's previous entry is the last one sent. If a request was lost, the follower rejects
 * the heartbeat; if a reply was lost, it acknowledges everything. So no loss stalls replication for
 * more than a heartbeat round trip. A snapshot gets more time, because heartbeats overtake large
 * messages.
 */
import type { ProgressView } from '../../contract/peer.ts';
import { assert } from './assert.ts';

export interface Progress extends ProgressView {
  readonly mode: 'probe' | 'replicate' | 'snapshot';
  /**
   * The number of unacknowledged messages with entries. Lost replies can make it too high until
   * everything is acknowledged.
   */
  readonly inflight: number;
  /** In mode `snapshot`, the index of the snapshot in flight. */
  readonly pendingSnapshot: number;
  /** The number of heartbeats since that snapshot was last sent. */
  readonly heartbeatsWaited: number;
}

function progress(
  matchIndex: number,
  nextIndex: number,
  mode: Progress['mode'],
  inflight: number,
  pendingSnapshot: number,
  heartbeatsWaited: number,
): Progress {
  assert(nextIndex > matchIndex, 'Raft figure 2: nextIndex is above matchIndex');
  assert(pendingSnapshot < nextIndex, 'Raft §7: entries follow the snapshot that was sent');
  return { matchIndex, nextIndex, mode, inflight, pendingSnapshot, heartbeatsWaited };
}

/** Returns the progress of a follower whose log is to be probed at `nextIndex`. */
export function probing(matchIndex: number, nextIndex: number): Progress {
  return progress(matchIndex, nextIndex, 'probe', 0, 0, 0);
}

/** Returns the progress of a server, possibly the leader, that holds the log up to `matchIndex`. */
export function replicating(matchIndex: number): Progress {
  return progress(matchIndex, matchIndex + 1, 'replicate', 0, 0, 0);
}

/** Whether flow control allows another message with entries. */
export function canSendEntries(p: Progress, maxInflight: number): boolean {
  if (p.mode === 'snapshot') return false;
  return p.inflight < (p.mode === 'probe' ? 1 : maxInflight);
}

/** Returns the progress after sending `count` entries, starting at `nextIndex`. */
export function afterEntries(p: Progress, count: number): Progress {
  const nextIndex = p.mode === 'replicate' ? p.nextIndex + count : p.nextIndex;
  return progress(p.matchIndex, nextIndex, p.mode, p.inflight + 1, 0, 0);
}

/** Returns the progress after sending or resending a snapshot up to `index`. */
export function afterSnapshot(p: Progress, index: number): Progress {
  return progress(p.matchIndex, index + 1, 'snapshot', 0, index, 0);
}

/** Returns the progress after a heartbeat that did not resend the snapshot. */
export function afterHeartbeat(p: Progress): Progress {
  if (p.mode !== 'snapshot') return p;
  const { matchIndex, nextIndex, mode, inflight, pendingSnapshot, heartbeatsWaited } = p;
  return progress(matchIndex, nextIndex, mode, inflight, pendingSnapshot, heartbeatsWaited + 1);
}

/** Returns the progress after an acknowledgement that results in `matchIndex`. */
export function afterAcknowledgement(p: Progress, matchIndex: number): Progress {
  const { mode, nextIndex, inflight, pendingSnapshot, heartbeatsWaited } = p;
  if (mode === 'probe') return replicating(matchIndex);
  if (matchIndex === p.matchIndex) return p;
  const settled = mode === 'snapshot' ? pendingSnapshot : nextIndex - 1;
  if (matchIndex >= settled) return replicating(matchIndex);
  const left = Math.max(0, inflight - 1);
  return progress(matchIndex, nextIndex, mode, left, pendingSnapshot, heartbeatsWaited);
}

/**
 * Whether a rejection at `rejectedIndex` must be acted on. It is stale if the follower has since
 * acknowledged that index, if it answers an earlier probe, or if a snapshot is in flight.
 */
export function isRejectionFresh(p: Progress, rejectedIndex: number): boolean {
  if (p.mode === 'snapshot' || rejectedIndex <= p.matchIndex) return false;
  return p.mode === 'probe' ? rejectedIndex === p.nextIndex - 1 : rejectedIndex < p.nextIndex;
}
