/** Reads what a module shows of a server. `raft_sim.h` describes it. */
import {
  ROLES,
  type LogEntry,
  type LogView,
  type PeerView,
  type ProgressView,
} from '../../../contract/index.ts';
import type { Reader } from './reader.ts';

/** Reads the entry at an index that is in the log of `server`. */
export type EntryAt<S> = (server: S, index: number) => LogEntry;

export function readView<S>(from: Reader, server: S, entryAt: EntryAt<S>): PeerView {
  const number = from.number();
  const role = ROLES[number];
  if (role === undefined) {
    throw from.unexpected(`role ${number}`, '0 (follower), 1 (candidate) or 2 (leader)');
  }
  return {
    role,
    term: from.number(),
    votedFor: from.number(),
    leader: from.number(),
    commitIndex: from.number(),
    lastApplied: from.number(),
    log: new ShownLog(from, server, entryAt),
    progress: readProgress(from),
  };
}

/** Its entries stay in the module until somebody looks at one. */
class ShownLog<S> implements LogView {
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly #server: S;
  readonly #entryAt: EntryAt<S>;

  constructor(from: Reader, server: S, entryAt: EntryAt<S>) {
    this.snapshotIndex = from.number();
    this.snapshotTerm = from.number();
    this.lastIndex = from.number();
    this.lastTerm = from.number();
    this.#server = server;
    this.#entryAt = entryAt;
  }

  entryAt(index: number): LogEntry | undefined {
    if (index <= this.snapshotIndex || index > this.lastIndex) return undefined;
    return this.#entryAt(this.#server, index);
  }
}

/** By server, from 1 on; of a server whose next index is 0 nothing is known. */
function readProgress(from: Reader): PeerView['progress'] {
  const servers = from.count();
  if (servers === 0) return null;
  const progress: (ProgressView | null)[] = [null];
  for (let id = 1; id <= servers; id++) {
    const matchIndex = from.number();
    const nextIndex = from.number();
    progress.push(nextIndex === 0 ? null : { matchIndex, nextIndex });
  }
  return progress;
}
