/** Compares the logs of all servers, index by index. */
import type { RunData, ServerData } from '../../data/run-data.ts';

export interface Cell {
  readonly kind: 'none' | 'snapshot' | 'entry';
  /** The term of the entry or of a snapshot's last entry, otherwise 0. */
  readonly term: number;
  readonly command: string;
  readonly committed: boolean;
  /** Whether this is the leader's matchIndex for the server. */
  readonly isMatch: boolean;
  /** Whether this is the leader's nextIndex for the server. */
  readonly isNext: boolean;
}

export interface MatrixRow {
  readonly index: number;
  /** Indexed by server ID minus 1. */
  readonly cells: readonly Cell[];
  /** Whether two servers have different entries here. */
  readonly differs: boolean;
}

export interface LogMatrix {
  readonly servers: readonly ServerData[];
  /** The running leader with the highest term, whose progress is displayed, or 0. */
  readonly leader: number;
  /** The lowest and highest index that any server holds. */
  readonly first: number;
  readonly last: number;
}

export function logMatrix(run: RunData, position: number): LogMatrix {
  const servers = Array.from({ length: run.servers }, (_, i) => run.serverAt(i + 1, position));
  const leaders = servers.filter(({ role }) => role === 'leader');
  leaders.sort((a, b) => b.term - a.term);
  const lasts = servers.map(({ log }) => log.snapshotIndex + log.entries.length);
  const last = Math.max(...lasts);
  const first = Math.min(
    ...servers.map(({ log }) => (log.snapshotIndex > 0 ? log.snapshotIndex : 1)),
  );
  return { servers, leader: leaders[0]?.id ?? 0, first: Math.min(first, Math.max(1, last)), last };
}

export function matrixRow({ servers, leader }: LogMatrix, index: number): MatrixRow {
  const progress = servers[leader - 1]?.progress ?? null;
  const showsNext = servers[0]?.hidden?.includes('nextIndex') !== true;
  const cells = servers.map(({ id, log, commitIndex }): Cell => {
    const known = progress?.[id] ?? null;
    const marks = {
      committed: index <= commitIndex,
      isMatch: known !== null && known.matchIndex === index,
      isNext: known !== null && id !== leader && showsNext && known.nextIndex === index,
    };
    if (index <= log.snapshotIndex) {
      const term = index === log.snapshotIndex ? log.snapshotTerm : 0;
      return { kind: 'snapshot', term, command: 'in the snapshot', ...marks };
    }
    const entry = log.entries[index - log.snapshotIndex - 1];
    if (entry === undefined) return { kind: 'none', term: 0, command: '', ...marks };
    return { kind: 'entry', term: entry.term, command: entry.command, ...marks };
  });
  return { index, cells, differs: disagree(cells) };
}

/**
 * Returns the nearest index after (1) or before (-1) `from` at which the logs disagree, wrapping
 * around. Returns 0 if there is none.
 */
export function nextDisagreement(matrix: LogMatrix, from: number, direction: 1 | -1): number {
  const all: number[] = [];
  for (let index = matrix.first; index <= matrix.last; index++) {
    if (matrixRow(matrix, index).differs) all.push(index);
  }
  if (direction < 0) all.reverse();
  return all.find((index) => (index - from) * direction > 0) ?? all[0] ?? 0;
}

/** The last entry of a snapshot is compared by its term only, and one of unknown term by its command. */
function disagree(cells: readonly Cell[]): boolean {
  const known = cells.filter(({ term }) => term !== 0);
  const entries = cells.filter(({ kind }) => kind === 'entry');
  return (
    known.some(({ term }) => term !== known[0]!.term) ||
    entries.some(({ command }) => command !== entries[0]!.command)
  );
}
