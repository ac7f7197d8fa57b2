/**
 * Byte limits on replication (MaxSizePerMsg and MaxInflightBytes in etcd/raft). The limit on the
 * number of messages is in core/progress.ts.
 */
import type { Progress } from '../core/progress.ts';
import type { Turn } from '../core/turn.ts';
import type { RaftLog } from '../log/log.ts';

/**
 * Returns the number of entries for the next message, or 0 if too many bytes are in flight. At
 * least one entry must be waiting.
 */
export function batchSize({ state, config, extensions }: Turn, follower: Progress): number {
  const { log } = state;
  const { mode, matchIndex, nextIndex } = follower;
  const { maxInflightBytes, maxBytesPerMessage } = extensions;
  // The next index of a probe is a guess, and the entries below it have not been sent.
  if (maxInflightBytes > 0 && mode === 'replicate') {
    const from = Math.max(matchIndex, log.snapshotIndex) + 1;
    if (bytesIn(log, from, nextIndex) >= maxInflightBytes) return 0;
  }
  const most = Math.min(config.maxEntriesPerMessage, log.lastIndex + 1 - nextIndex);
  if (maxBytesPerMessage === 0) return most;
  let count = 1;
  let bytes = bytesAt(log, nextIndex);
  while (count < most && (bytes += bytesAt(log, nextIndex + count)) <= maxBytesPerMessage) count++;
  return count;
}

function bytesIn(log: RaftLog, from: number, end: number): number {
  let bytes = 0;
  for (let index = from; index < end; index++) bytes += bytesAt(log, index);
  return bytes;
}

/** Estimates the wire size of an entry's command as its length in JSON. */
function bytesAt(log: RaftLog, index: number): number {
  const command = log.entryAt(index)?.command;
  return command === undefined ? 0 : JSON.stringify(command).length;
}
