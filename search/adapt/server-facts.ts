/** Reads the facts of a server that a file stores. */
import type { Node } from '../../sim/node/node.ts';
import type { ServerFacts } from '../../sim/schedule/decision-facts.ts';

/** The changes of a server's first decision start from this. */
export const NEW_SERVER: ServerFacts = {
  role: 'follower',
  term: 0,
  votedFor: 0,
  lastIndex: 0,
  lastTerm: 0,
  snapshotIndex: 0,
  commitIndex: 0,
  matchIndex: '',
  isWriting: false,
  isApplying: false,
};

export function serverFacts({ id, up, view, disk, service }: Node): ServerFacts {
  if (!up) return { ...NEW_SERVER, role: 'down' };
  const { role, term, votedFor, commitIndex, log, progress } = view;
  const matches = Array.from(progress ?? [], (each, other) =>
    other !== id && typeof each?.matchIndex === 'number' ? each.matchIndex : 0,
  );
  return {
    role,
    term,
    votedFor,
    lastIndex: log.lastIndex,
    lastTerm: log.lastTerm,
    snapshotIndex: log.snapshotIndex,
    commitIndex,
    matchIndex: matches.some(Boolean) ? matches.slice(1).join() : '',
    isWriting: disk.pendingWrites > 0,
    isApplying: service.busy,
  };
}
