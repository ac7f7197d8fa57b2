/**
 * Finds the configuration in effect: the newest in the log, committed or not (Dissertation §4.1).
 * If the log has none, the snapshot's applies, and otherwise the cluster's initial one.
 */
import type { Configuration, PeerId, Snapshot } from '../../contract/peer.ts';
import type { RaftLog } from './log.ts';

/** A configuration, and the index from which it is in effect. */
export interface Effective {
  readonly configuration: Configuration;
  readonly index: number;
}

/** Returns the configuration as of `index`, which must be at least the snapshot's index. */
export function configurationAt(
  index: number,
  log: RaftLog,
  snapshot: Snapshot | null,
  bootstrap: Configuration,
): Effective {
  for (let at = index; at > log.snapshotIndex; at--) {
    const entry = log.entryAt(at);
    if (entry?.kind === 'config') return { configuration: entry.configuration, index: at };
  }
  return { configuration: snapshot?.configuration ?? bootstrap, index: log.snapshotIndex };
}

/** Whether a server votes: in a joint configuration, the old voters do as well (Dissertation §4.3). */
export function isVoter({ voters, outgoing }: Configuration, id: PeerId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

/** Returns the current and outgoing voters, without duplicates. */
export function votersOf({ voters, outgoing }: Configuration): readonly PeerId[] {
  if (outgoing.length === 0) return voters;
  return [...voters, ...outgoing.filter((id) => !voters.includes(id))];
}

/** Whether leaders replicate to a server. */
export function isMember(configuration: Configuration, id: PeerId): boolean {
  return isVoter(configuration, id) || configuration.learners.includes(id);
}
