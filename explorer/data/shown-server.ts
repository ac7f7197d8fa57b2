/** Adapts the page's server data to the shape that diffs and predicates use. */
import type { LogView } from '../../contract/peer.ts';
import type { Server } from '../../record/server.ts';
import type { LogData, ServerData } from './run-data.ts';

/**
 * Omits the peer's private state and its environment. The log and the progress are computed lazily.
 * The placeholders of `hidden` fields are omitted too, unless a predicate is to compare them.
 */
export function toServer(server: ServerData, hidden = server.hidden ?? []): Partial<Server> {
  const { up, incarnation, role, term, votedFor, leader, commitIndex, lastApplied } = server;
  if (role === 'down') return { up, incarnation };
  return {
    up,
    incarnation,
    role,
    term,
    votedFor,
    ...((leader !== 0 || !hidden.includes('leader')) && { leader }),
    commitIndex,
    lastApplied,
    get log(): LogView {
      return toLogView(server.log);
    },
    get progress(): ServerData['progress'] {
      if (!hidden.includes('nextIndex')) return server.progress;
      return (server.progress?.map((each) => each && { matchIndex: each.matchIndex }) ??
        null) as ServerData['progress'];
    },
  };
}

/** The commands of the entries are descriptions, not the original values. */
function toLogView({ snapshotIndex, snapshotTerm, entries }: LogData): LogView {
  return {
    snapshotIndex,
    snapshotTerm,
    lastIndex: snapshotIndex + entries.length,
    lastTerm: entries.at(-1)?.term ?? snapshotTerm,
    entryAt: (index) => entries[index - snapshotIndex - 1],
  };
}
